#if MARTLET_TSAN
internal import FileSystem

/// The thread sanitizer does not understand `Synchronization.Mutex`, see `VisibleMutex`.
typealias Mutex<Value: ~Copyable> = VisibleMutex<Value>
#endif
