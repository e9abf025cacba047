// Statistics of the heap, which the module Glibc leaves out.
#include <malloc.h>
