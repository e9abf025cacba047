#ifndef MARTLET_LARGE_BLOCKS_H
#define MARTLET_LARGE_BLOCKS_H

/// Unmaps the freed blocks that are kept for reuse. `martlet_return_free_memory` calls it.
void martlet_unmap_kept_blocks(void);

#endif
