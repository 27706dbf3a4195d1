import * as fc from 'fast-check';

/** Any JSON value. `fc.jsonValue()` leaves most inner lists and objects empty, so it hardly ever reaches the fourth level. */
export const nestedJson: fc.Arbitrary<unknown> = fc.anything({
  key: fc.string(),
  values: [fc.boolean(), fc.double({ noDefaultInfinity: true, noNaN: true }), fc.string(), fc.constant(null)],
  maxKeys: 10,
  size: 'max',
});
