#if MARTLET_TSAN
internal import FileSystem

/// Replaces the toolchain's mutex, which the thread sanitizer does not understand. See ``VisibleMutex``.
typealias Mutex<Value: ~Copyable> = VisibleMutex<Value>
#endif
