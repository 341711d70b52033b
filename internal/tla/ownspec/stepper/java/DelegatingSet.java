package tlc2.value.impl;

import tlc2.value.IMVPerm;
import tlc2.value.IValue;

/**
 * A finite set with at least one member and a representation of its own. It leaves the operations
 * that read all members to TLC. It is in TLC's package because assignable is not public.
 */
public abstract class DelegatingSet extends EnumerableValue implements Reducible {
  /** Returns a sorted copy in TLC's representation. */
  @Override
  public abstract SetEnumValue toSetEnum();

  public boolean assignable(Value other) {
    return equals(other);
  }

  /**
   * TLC casts a value to the class of its kind, except for a SUBSET. Of that kind it assumes only
   * that the set is not empty.
   */
  @Override
  public byte getKind() {
    return SUBSETVALUE;
  }

  @Override
  public boolean isFinite() {
    return true;
  }

  @Override
  public boolean isNormalized() {
    return true;
  }

  @Override
  public Value normalize() {
    return this;
  }

  @Override
  public IValue deepCopy() {
    return this;
  }

  @Override
  public Value cap(Value other) {
    return toSetEnum().cap(other);
  }

  @Override
  public ValueEnumeration elements() {
    return toSetEnum().elements();
  }

  @Override
  public int compareTo(Object other) {
    return toSetEnum().compareTo(other);
  }

  @Override
  public boolean isDefined() {
    return toSetEnum().isDefined();
  }

  @Override
  public void deepNormalize() {
    toSetEnum().deepNormalize();
  }

  @Override
  public long fingerPrint(long start) {
    return toSetEnum().fingerPrint(start);
  }

  @Override
  public IValue permute(IMVPerm permutation) {
    return toSetEnum().permute(permutation);
  }

  @Override
  public Value takeExcept(ValueExcept exception) {
    return toSetEnum().takeExcept(exception);
  }

  @Override
  public Value takeExcept(ValueExcept[] exceptions) {
    return toSetEnum().takeExcept(exceptions);
  }

  @Override
  public StringBuffer toString(StringBuffer text, int offset, boolean swallows) {
    return toSetEnum().toString(text, offset, swallows);
  }
}
