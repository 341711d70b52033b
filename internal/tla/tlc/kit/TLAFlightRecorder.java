package util;

/** Stands in for TLC's class, whose two events make Java load its whole flight recorder. */
public class TLAFlightRecorder {
  public static void progress(boolean last, int depth, long a, long b, long c, long d, long e) {}

  public static String message(String text) {
    return text;
  }
}
