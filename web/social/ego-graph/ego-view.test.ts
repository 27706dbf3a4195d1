import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { egoSearchOf, keptPosition, readEgoView, writeEgoView, keptZoom, zoomed, ZOOM_MAX } from './ego-view.ts';
import type { EgoView } from './ego-view.ts';

const anyId = fc.string({ minLength: 1, maxLength: 24, size: 'max' });
const anyView: fc.Arbitrary<EgoView> = fc.record({
  hops: fc.constantFrom(1, 2),
  selected: fc.option(anyId),
  pins: fc
    .array(fc.tuple(anyId, fc.record({ x: fc.integer(), y: fc.integer() }).map(keptPosition)), {
      maxLength: 20,
      size: 'max',
    })
    .map((pins) => new Map(pins)),
  hidden: fc.array(anyId, { maxLength: 20, size: 'max' }).map((ids) => new Set(ids)),
  zoom: fc.double({ min: 0, max: 9, noNaN: true }).map(keptZoom),
  middle: fc.option(fc.record({ x: fc.integer(), y: fc.integer() }).map(keptPosition)),
  as: fc.constantFrom('map', 'list'),
});

describe('the view of a drawing in its address', () => {
  it('survives the way into the address and back', async () => {
    await fc.assert(
      fc.property(anyView, (view) => {
        const search = JSON.parse(JSON.stringify(writeEgoView(view))) as Record<string, unknown>;
        expect(readEgoView(egoSearchOf(search))).toEqual(view);
      }),
      { numRuns: scaled(500) },
    );
  });

  it('leaves out what is as usual', () => {
    expect(writeEgoView(readEgoView({}))).toEqual({});
  });

  it('leaves out what it does not understand', () => {
    const search = {
      hops: 7,
      sel: ['a'],
      zoom: 'huge',
      mid: '7',
      as: 'poem',
      pin: 'a:1;b:x,y;c:1,2;:3,4;d',
      hide: ';;e%',
    };
    const view = readEgoView(egoSearchOf(search));
    expect(view).toEqual({
      hops: 2,
      selected: null,
      pins: new Map([['c', { x: 1, y: 2 }]]),
      hidden: new Set(['e%']),
      zoom: 1,
      middle: null,
      as: 'map',
    });
  });

  it('keeps at most sixty pins', () => {
    const pins = new Map(Array.from({ length: 80 }, (_, index) => [`p${index}`, { x: index, y: 0 }]));
    const read = readEgoView(writeEgoView({ ...readEgoView({}), pins }));
    expect([...read.pins.keys()]).toEqual(Array.from({ length: 60 }, (_, index) => `p${index + 20}`));
  });

  it('zooms in steps, at last to the whole drawing', () => {
    const view = { ...readEgoView({}), middle: { x: 5, y: 5 } };
    const zooms = [1, -1].flatMap((step) =>
      [1, 3, 8].map((zoom) => zoomed({ ...view, zoom }, step === 1 ? 1 : -1).zoom),
    );
    expect(zooms).toEqual([1.5, 4.5, ZOOM_MAX, 1, 2, 5.33]);
    expect(zoomed({ ...view, zoom: 1.5 }, -1).middle).toBeNull();
  });
});
