/** Only tests set this variable, before they load the product. Threads and the nodes of `up` inherit it. */
// oxlint-disable-next-line no-restricted-globals -- It is read once, so every bound is still a constant.
const areSmall = process.env['INSTAFACE_TEST_SMALL_BOUNDS'] === '1';

/** A size past which the product works in another way. The small graphs of `tests/product` pass its `small` value. */
export function bound(real: number, { small }: { readonly small: number }): number {
  return areSmall ? small : real;
}
