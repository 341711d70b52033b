package tlc2.tool.management;

/** Stands in for TLC's class, which starts a JMX server that nobody asks. */
public abstract class TLCStandardMBean {
  protected TLCStandardMBean(Class<?> unused) {}

  protected boolean registerMBean(String name) {
    return true;
  }

  public boolean unregister() {
    return true;
  }

  public static TLCStandardMBean getNullTLCStandardMBean() {
    return new TLCStandardMBean(null) {};
  }
}
