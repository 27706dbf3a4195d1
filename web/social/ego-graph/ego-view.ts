/** A position in the drawing, in pixels from its centre. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The settings of the drawing of a person and their friends. All of them are in the URL. */
export interface EgoView {
  /** 1 draws friends only, 2 friends of friends too. */
  readonly hops: 1 | 2;
  /** Id of the selected person; null: the one in the centre. */
  readonly selected: string | null;
  readonly pins: ReadonlyMap<string, Point>;
  readonly hidden: ReadonlySet<string>;
  /** From 1 to `ZOOM_MAX`. */
  readonly zoom: number;
  /** The point in the middle of the visible part. Null: the selected person, as far as nothing but the drawing is visible then. */
  readonly middle: Point | null;
  readonly as: EgoLook;
}

export type EgoLook = 'map' | 'list';

/** `EgoView` as URL parameters. Those with their default value are omitted. */
export interface EgoSearch {
  readonly hops?: 1;
  readonly sel?: string;
  /** `id:x,y;id:x,y` */
  readonly pin?: string;
  /** `id;id` */
  readonly hide?: string;
  readonly zoom?: number;
  /** `x,y` */
  readonly mid?: string;
  readonly as?: 'list';
}

export const ZOOM_MAX = 8;
const ZOOM_STEP = 1.5;
const PINS_MAX = 60;
const HIDDEN_MAX = 60;
const POSITION_MAX_PX = 4_000;

/** Picks the parameters of the drawing from those of a URL. Invalid ones are dropped. */
export function egoSearchOf(search: Record<string, unknown>): EgoSearch {
  const zoom = keptZoom(Number(search['zoom']) || 1);
  const mid = nonEmptyText(search['mid']);
  const sel = nonEmptyText(search['sel']);
  const pin = nonEmptyText(search['pin']);
  const hide = nonEmptyText(search['hide']);
  return {
    ...(Number(search['hops']) === 1 ? { hops: 1 as const } : {}),
    ...(sel === null ? {} : { sel }),
    ...(pin === null ? {} : { pin }),
    ...(hide === null ? {} : { hide }),
    ...(zoom === 1 ? {} : { zoom }),
    ...(mid === null ? {} : { mid }),
    ...(search['as'] === 'list' ? { as: 'list' as const } : {}),
  };
}

export function readEgoView(search: EgoSearch): EgoView {
  const pins = (search.pin ?? '').split(';').slice(0, PINS_MAX).flatMap(readPin);
  const hidden = (search.hide ?? '').split(';').slice(0, HIDDEN_MAX).map(unescaped);
  return {
    hops: search.hops ?? 2,
    selected: search.sel ?? null,
    pins: new Map(pins),
    hidden: new Set(hidden.filter((id) => id !== '')),
    zoom: search.zoom ?? 1,
    middle: readPosition(search.mid ?? ''),
    as: search.as ?? 'map',
  };
}

export function writeEgoView(view: EgoView): EgoSearch {
  const pin = [...view.pins].slice(-PINS_MAX).map(([id, { x, y }]) => `${escaped(id)}:${x},${y}`);
  return egoSearchOf({
    hops: view.hops,
    sel: view.selected,
    pin: pin.join(';'),
    hide: [...view.hidden].slice(-HIDDEN_MAX).map(escaped).join(';'),
    zoom: view.zoom,
    mid: view.middle && `${view.middle.x},${view.middle.y}`,
    as: view.as,
  });
}

/** URL parameters that open another person's drawing. It keeps the number of hops. */
export function searchThere({ hops }: Pick<EgoView, 'hops'>) {
  return { view: 'graph' as const, ...(hops === 1 ? { hops } : {}) };
}

/** A position as it is kept in the URL: in whole pixels, and at most `POSITION_MAX_PX` from the centre in each direction. */
export function keptPosition({ x, y }: Point): Point {
  return { x: within(x), y: within(y) };
}

/** Hides the selected person. */
export function hide(view: EgoView): EgoView {
  const { selected, hidden } = view;
  return selected === null ? view : { ...view, selected: null, hidden: new Set([...hidden, selected]) };
}

/** Pins the selected person at a position; null unpins them. */
export function pin(view: EgoView, position: Point | null): EgoView {
  const { selected } = view;
  const pins = new Map(view.pins);
  pins.delete(`${selected}`);
  if (selected !== null && position !== null) pins.set(selected, keptPosition(position));
  return { ...view, pins };
}

/** One step larger or smaller. The smallest zoom shows the whole drawing. */
export function zoomed(view: EgoView, step: 1 | -1): EgoView {
  const zoom = keptZoom(view.zoom * ZOOM_STEP ** step);
  return { ...view, zoom, middle: zoom === 1 ? null : view.middle };
}

export function keptZoom(zoom: number): number {
  return Math.round(Math.min(Math.max(zoom, 1), ZOOM_MAX) * 100) / 100;
}

function readPin(written: string): readonly (readonly [string, Point])[] {
  const [id = '', position = ''] = written.split(':');
  const point = readPosition(position);
  return id === '' || point === null ? [] : [[unescaped(id), point]];
}

function readPosition(written: string): Point | null {
  const [x, y] = written.split(',').map(Number);
  return x === undefined || y === undefined || !Number.isFinite(x + y) ? null : keptPosition({ x, y });
}

function within(px: number): number {
  // Adding 0 turns -0 into 0: the URL cannot hold -0.
  return Math.round(Math.min(Math.max(px, -POSITION_MAX_PX), POSITION_MAX_PX)) + 0;
}

function nonEmptyText(value: unknown): string | null {
  const text = typeof value === 'number' ? value.toString() : value;
  return typeof text === 'string' && text !== '' ? text : null;
}

/** Ids are opaque and may contain the separators. */
function escaped(id: string): string {
  return id.replaceAll(/[%:;,]/g, encodeURIComponent);
}

function unescaped(written: string): string {
  try {
    return decodeURIComponent(written);
  } catch {
    return written;
  }
}
