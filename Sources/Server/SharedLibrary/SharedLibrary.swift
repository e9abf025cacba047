// This module only carries the options for the linker, which a test that imported CInterface would otherwise get too.
internal import CBuildInfo
internal import CInterface
internal import CLargeBlocks
