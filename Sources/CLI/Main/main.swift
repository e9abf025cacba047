internal import CAllocator
internal import CBuildInfo
internal import MartletCommand

// The commands are a library, so that tests can link them.
await CommandLineTool.main()
