package milena.metadata;

/** Says how a broker's previous process exited, as far as its log directories show. */
public enum PreviousStop {
  /** A clean shutdown, with all data flushed. */
  CLEAN,
  /** The process died, but the operating system kept running: all written data is still there. */
  PROCESS_CRASH,
  /** Anything else: written data may be lost unless it was flushed. */
  LOSSY
}
