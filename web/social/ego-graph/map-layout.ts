import { colourOf, hueOf } from '../../parts/colours.ts';
import type { Size } from '../../parts/use-width.ts';
import type { MapPerson } from './map-people.ts';
import type { Point } from './ego-view.ts';

/** The number of steps is fixed, so that the same people always get the same positions. */
const STEPS = 90;
const BEGINS_AT = 0.4;
/**
 * The share of the way to their target that people move with the first step. It falls to 0, so that people who were pushed aside can stay
 * there.
 */
const PULL = 0.14;
const CENTRE_PX = 30;
const FRIEND_MIN_PX = 9;
const GAP_PX = 3;
/** How much of the picture discs may cover. With more people, all discs are smaller. */
const COVERED_MAX = 0.2;
/** With more friends there are several rings, or there would be no space for their names. */
const FRIENDS_ON_RING = 12;
/** With friends on one ring only, discs are this much larger. */
const LARGER = 1.5;
const RINGS_MAX = 4;
/** The space between two groups of friends, as a multiple of that between friends who know each other. */
const BETWEEN_GROUPS = 2.5;
/** So few different colours that the canvas seldom has to change them, which takes longer than to draw a disc. */
const HUES = 48;

/**
 * The positions and colours of everybody on the map. People move from near the middle towards a target: friends around the person, with those
 * who know each other side by side and a gap between groups; friends of friends near the friends who know them. On the way people push each
 * other apart, so that no disc covers another one. A disc has the colour of its person's avatar.
 */
export class MapLayout {
  readonly people: readonly MapPerson[];
  /** Pixels from the middle of the map. */
  readonly x: Float64Array;
  readonly y: Float64Array;
  readonly radius: Float64Array;
  /** The direction from the middle, from 0 to below 1. It is the colour of lines and light, so each group has its own. */
  readonly hue: Float64Array;
  readonly colours: readonly string[];
  /** In this order they are drawn: dots below discs, the person in the middle on top, and between them those of one colour together. */
  readonly order: readonly number[];
  private readonly targets: readonly Point[];
  private readonly isFixed: readonly boolean[];
  private readonly half: Point;
  private readonly cellPx: number;
  private readonly columns: number;
  /** Offsets from a cell of the grid to itself and to the eight cells around it. */
  private readonly around: readonly number[];
  /**
   * Linked lists of the people in each cell of a grid: `heads` holds the first person of a cell, `next` the one after each person. -1 ends
   * a list.
   */
  private readonly heads: Int32Array;
  private readonly next: Int32Array;

  constructor(people: readonly MapPerson[], size: Size, pins: ReadonlyMap<string, Point> = new Map()) {
    this.people = people;
    const radii = people.map(radiusOf);
    const needed = radii.reduce((sum, radius) => sum + Math.PI * (radius + GAP_PX) ** 2, 0);
    const largest = people.filter(({ hop }) => hop === 1).length > FRIENDS_ON_RING ? 1 : LARGER;
    const scale = Math.min(largest, Math.sqrt((COVERED_MAX * size.width * size.height) / needed));
    this.radius = Float64Array.from(people, ({ hop }, index) =>
      Math.max((radii[index] ?? 0) * scale, hop === 2 ? 1.5 : FRIEND_MIN_PX),
    );
    this.half = { x: size.width / 2, y: size.height / 2 };
    const reach = { x: this.half.x - Math.min(70, size.width / 8), y: this.half.y - Math.min(60, size.height / 8) };
    // If the picture has become too small for a pin, the nearest position inside is used.
    const pinned = new Map(
      people.flatMap(({ id }, index): [number, Point][] => {
        const pin = pins.get(id);
        const bound = (part: 'x' | 'y'): number => within(pin?.[part] ?? 0, this.half[part] - CENTRE_PX) / reach[part];
        return pin === undefined ? [] : [[index, { x: bound('x'), y: bound('y') }]];
      }),
    );
    const friends = friendTargets(people);
    const directions = targetsOf(people, friends);
    this.hue = Float64Array.from(directions, ({ x, y }) => {
      const hue = (Math.atan2(y, x) / (2 * Math.PI) + 1.25) % 1;
      return Math.floor(hue * HUES) / HUES;
    });
    this.colours = people.map(({ id }) => colourOf(hueOf(id)));
    const colourOrder = (index: number): string => `${2 - (people[index]?.hop ?? 2)}${this.colours[index]}`;
    this.order = [...people.keys()].toSorted((a, b) => (colourOrder(a) < colourOrder(b) ? -1 : 1));
    this.targets = targetsOf(people, new Map([...friends, ...pinned])).map(({ x, y }) => ({
      x: x * reach.x,
      y: y * reach.y,
    }));
    this.isFixed = people.map((_, index) => index === 0 || pinned.has(index));
    const start = (part: 'x' | 'y') => (target: Point, index: number) =>
      target[part] * (this.isFixed[index] === true ? 1 : BEGINS_AT);
    this.x = Float64Array.from(this.targets, start('x'));
    this.y = Float64Array.from(this.targets, start('y'));
    // The person in the middle is far larger than the others, and compared with everybody instead.
    this.cellPx = 2 * Math.max(...this.radius.subarray(1), 1) + GAP_PX;
    this.columns = Math.ceil(size.width / this.cellPx) + 3;
    this.around = [-1, 0, 1].flatMap((row) => [-1, 0, 1].map((column) => row * this.columns + column));
    this.heads = new Int32Array(this.columns * (Math.ceil(size.height / this.cellPx) + 3));
    this.next = new Int32Array(people.length);
    for (let step = 1; step <= STEPS; step += 1) this.step(PULL * (1 - step / STEPS) ** 2);
  }

  private step(pull: number): void {
    const { x, y, half, radius } = this;
    this.heads.fill(-1);
    for (let one = 1; one < x.length; one += 1) {
      if (this.isFixed[one] !== true) {
        const { x: targetX, y: targetY } = this.targets[one] ?? half;
        x[one] = within(at(x, one) + (targetX - at(x, one)) * pull, half.x - at(radius, one) - 2);
        y[one] = within(at(y, one) + (targetY - at(y, one)) * pull, half.y - at(radius, one) - 2);
      }
      const cell = this.cellOf(one);
      this.next[one] = at(this.heads, cell);
      this.heads[cell] = one;
    }
    for (let one = 1; one < x.length; one += 1) {
      this.part(0, one);
      const cell = this.cellOf(one);
      for (const beside of this.around)
        for (let other = this.heads[cell + beside] ?? -1; other >= 0; other = at(this.next, other))
          this.part(one, other);
    }
  }

  /** Moves two people apart who are too close, each by a share of the missing distance. */
  private part(one: number, other: number): void {
    if (other <= one) return;
    const { x, y, radius, isFixed } = this;
    const wanted = at(radius, one) + at(radius, other) + GAP_PX;
    const dx = at(x, other) - at(x, one);
    const dy = at(y, other) - at(y, one);
    const apartSquared = dx * dx + dy * dy;
    if (apartSquared >= wanted * wanted) return;
    const apart = Math.sqrt(apartSquared);
    // For two people at the same position, the direction follows from the index in the list, so that the result is not random.
    const [alongX, alongY] = apart < 0.01 ? [Math.cos(other), Math.sin(other)] : [dx / apart, dy / apart];
    // The smaller one gives way.
    const share = isFixed[one] === true ? 0 : isFixed[other] === true ? 1 : at(radius, other) / (wanted - GAP_PX);
    const push = wanted - apart;
    x[one] = at(x, one) - alongX * push * share;
    y[one] = at(y, one) - alongY * push * share;
    if (isFixed[other] === true) return;
    x[other] = at(x, other) + alongX * push * (1 - share);
    y[other] = at(y, other) + alongY * push * (1 - share);
  }

  private cellOf(one: number): number {
    const column = Math.floor((at(this.x, one) + this.half.x) / this.cellPx) + 1;
    const row = Math.floor((at(this.y, one) + this.half.y) / this.cellPx) + 1;
    const rows = this.heads.length / this.columns;
    return Math.min(Math.max(row, 0), rows - 1) * this.columns + Math.min(Math.max(column, 0), this.columns - 1);
  }
}

/** Grows with the number of friends in the picture. */
function radiusOf({ hop, knows }: MapPerson): number {
  if (hop === 0) return CENTRE_PX;
  return hop === 1 ? 12 + Math.min(Math.log2(knows.length + 1) * 1.6, 9) : 3 + Math.min(knows.length / 2, 4);
}

/** Where friends want to be, by their index: from -1 to 1 in both directions. */
function friendTargets(people: readonly MapPerson[]): ReadonlyMap<number, Point> {
  const friends = people.flatMap(({ hop, id, knows }, index) =>
    hop === 1 ? [{ id, index, knows: knows.map((other) => people[other]?.id ?? '') }] : [],
  );
  const order = neighboursFirst(friends);
  const rings = Math.min(Math.ceil(order.length / FRIENDS_ON_RING), RINGS_MAX);
  let arc = 0;
  const arcs = order.map(({ knows }, nth) => {
    const isAmongFriends = order.slice(Math.max(nth - 4, 0), nth).some(({ id }) => knows.includes(id));
    arc += isAmongFriends ? 1 : BETWEEN_GROUPS;
    return arc;
  });
  return new Map(
    order.map(({ index }, nth): [number, Point] => {
      const angle = (2 * Math.PI * (arcs[nth] ?? 0)) / arc - Math.PI / 2;
      const distance = rings < 2 ? 0.6 : 0.42 + (0.5 * (nth % rings)) / (rings - 1);
      return [index, { x: Math.cos(angle) * distance, y: Math.sin(angle) * distance }];
    }),
  );
}

/** The targets of everybody. Those of friends of friends are between the friends who know them. */
function targetsOf(people: readonly MapPerson[], friends: ReadonlyMap<number, Point>): readonly Point[] {
  return people.map(({ knows }, index): Point => {
    const own = index === 0 ? { x: 0, y: 0 } : friends.get(index);
    if (own !== undefined) return own;
    const via = knows.flatMap((other) => friends.get(other) ?? []);
    const mean = (part: 'x' | 'y'): number => via.reduce((sum, one) => sum + one[part], 0) / Math.max(via.length, 1);
    return { x: mean('x'), y: mean('y') };
  });
}

/**
 * Orders people so that those who know each other are neighbours. The first one knows most of the others; each next one knows most of the
 * four placed last.
 */
function neighboursFirst<Friend extends { readonly id: string; readonly knows: readonly string[] }>(
  friends: readonly Friend[],
): readonly Friend[] {
  const known = new Map(friends.map(({ id, knows }) => [id, new Set(knows)]));
  const left = new Set(friends);
  const order: Friend[] = [];
  while (left.size > 0) {
    const recent = order.slice(-4);
    const shared = ({ id }: Friend): number => recent.filter((one) => known.get(id)?.has(one.id)).length;
    const isBefore = (a: Friend, b: Friend): boolean =>
      (shared(a) - shared(b) || a.knows.length - b.knows.length || (a.id < b.id ? 1 : -1)) > 0;
    const best = [...left].reduce((first, friend) => (isBefore(friend, first) ? friend : first));
    left.delete(best);
    order.push(best);
  }
  return order;
}

function within(value: number, bound: number): number {
  return Math.min(Math.max(value, -bound), bound);
}

/** The fallback only satisfies the type checker: within its bounds a typed array has a number everywhere. */
function at(values: Float64Array | Int32Array, index: number): number {
  return values[index] ?? 0;
}

/** Where people begin on the way to their first positions, as a share of the way. */
const MOVES_FROM = 0.4;

/** The people of a layout on the way to their positions: from where they were in the layout before, or from the middle. */
export class MapMotion {
  readonly layout: MapLayout;
  readonly x: Float64Array;
  readonly y: Float64Array;
  /** Whether everybody has arrived. */
  isStill = false;

  constructor(layout: MapLayout, before: MapMotion | null) {
    this.layout = layout;
    const positions = new Map(before?.layout.people.map(({ id }, index) => [id, before.positionOf(index)]));
    const begins = layout.people.map(({ id, knows }, index): Point => {
      // Those who were not there come out of the first person who was, and knows them.
      const from = positions.get(id) ?? positions.get(layout.people[knows[0] ?? 0]?.id ?? '');
      return from ?? { x: (layout.x[index] ?? 0) * MOVES_FROM, y: (layout.y[index] ?? 0) * MOVES_FROM };
    });
    this.x = Float64Array.from(begins, ({ x }) => x);
    this.y = Float64Array.from(begins, ({ y }) => y);
  }

  positionOf(index: number): Point {
    return { x: this.x[index] ?? 0, y: this.y[index] ?? 0 };
  }

  /** Moves everybody by this share of what is left of their way. */
  moveOn(share: number): void {
    const { x, y, layout } = this;
    this.isStill = share === 1;
    for (let index = 0; index < x.length; index += 1) {
      x[index] = (x[index] ?? 0) * (1 - share) + (layout.x[index] ?? 0) * share;
      y[index] = (y[index] ?? 0) * (1 - share) + (layout.y[index] ?? 0) * share;
    }
  }

  /** Moves a person, together with those whom nobody else on the map knows. */
  drag(index: number, { x, y }: Point): void {
    const before = this.positionOf(index);
    const { people } = this.layout;
    const only = (people[index]?.knows ?? []).filter((other) => other > 0 && people[other]?.knows.length === 1);
    for (const one of [index, ...only]) {
      this.x[one] = (this.x[one] ?? 0) + x - before.x;
      this.y[one] = (this.y[one] ?? 0) + y - before.y;
    }
  }
}
