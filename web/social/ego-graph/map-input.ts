import { useEffect, useEffectEvent, useRef } from 'react';
import type { MouseEvent, PointerEvent, RefObject, KeyboardEvent } from 'react';
import { hasKeys, isSecondKey } from '../../parts/keyboard.ts';
import { pin, hide, zoomed, type Point } from './ego-view.ts';
import { moved, onMap, zoomedAbout, type MapScene } from './map-camera.ts';
import { seen } from './map-paint.ts';
import type { MapLayout } from './map-layout.ts';

const POINTED_WITHIN_PX = 10;
/** A shorter movement of the pointer counts as a click. */
const DRAG_FROM_PX = 4;
const WHEEL_LINE_PX = 16;
/** How much a turn of the wheel by one pixel zooms. Browsers report a pinch on a touchpad as a turn with Ctrl, in smaller steps. */
const WHEEL_ZOOM = 0.002;
const PINCH_ZOOM = 0.01;

interface Grip {
  /** Index of the person who is dragged. Null: the map is. */
  readonly person: number | null;
  isMoved: boolean;
}

/** Reads mouse and fingers: selects, opens and drags people; drags and zooms the map. */
export function usePointer(scene: MapScene, onPoint: (id: string | null) => void) {
  const { motion, size, view, camera, look, change, idOf, goTo, paint } = scene;
  /** Where the pressed pointers are, in pixels from the middle of the canvas. */
  const pressed = useRef(new Map<number, Point>());
  const grip = useRef<Grip | null>(null);
  const under = (event: MouseEvent): number | null => personAt(scene, positionOf(event));
  const release = (event: PointerEvent): void => {
    pressed.current.delete(event.pointerId);
    const person = grip.current?.person ?? null;
    if (grip.current?.isMoved === true && person !== null)
      change(pin({ ...view, selected: idOf(person) }, motion.positionOf(person)));
  };
  return {
    onPointerDown: (event: PointerEvent): void => {
      if (event.button !== 0) return;
      const person = under(event);
      // A finger drags only the selected person. Otherwise the map would hardly have space to be dragged.
      const isDragged = idOf(person) !== null && (event.pointerType !== 'touch' || person === scene.selected);
      pressed.current.set(event.pointerId, positionOf(event));
      const isSecond = pressed.current.size > 1;
      grip.current = { person: isDragged && !isSecond ? person : null, isMoved: isSecond };
      event.currentTarget.setPointerCapture(event.pointerId);
    },
    onPointerMove: (event: PointerEvent): void => {
      const from = pressed.current.get(event.pointerId);
      if (from === undefined || grip.current === null) return onPoint(idOf(under(event)));
      const to = positionOf(event);
      const by = { x: to.x - from.x, y: to.y - from.y };
      grip.current.isMoved ||= Math.hypot(by.x, by.y) >= DRAG_FROM_PX;
      if (!grip.current.isMoved) return;
      pressed.current.set(event.pointerId, to);
      const other = [...pressed.current].find(([id]) => id !== event.pointerId)?.[1];
      const { person } = grip.current;
      if (other !== undefined)
        look(zoomedAbout(camera(), apart(to, other) / Math.max(apart(from, other), 1), other, size));
      else if (person === null) look(moved(camera(), by, size));
      else {
        motion.drag(person, onMap(camera(), to));
        paint();
      }
    },
    onPointerLeave: (): void => onPoint(null),
    onPointerUp: release,
    onPointerCancel: release,
    onMouseDown: (event: MouseEvent): void => {
      // The middle button would start to scroll.
      if (event.button === 1) event.preventDefault();
    },
    onAuxClick: (event: MouseEvent): void => {
      if (event.button === 1) goTo(under(event), 'tab');
    },
    onClick: (event: MouseEvent): void => {
      if (grip.current?.isMoved === true) return;
      if (event.ctrlKey || event.metaKey) goTo(under(event), 'tab');
      else change({ selected: idOf(under(event)) });
    },
    onDoubleClick: (event: MouseEvent): void => goTo(under(event)),
  };
}

/** Zooms by the wheel, where the page has nothing to scroll, or with Ctrl. */
export function useWheel(canvas: RefObject<HTMLElement | null>, { camera, look, size, view }: MapScene): void {
  const onWheel = useEffectEvent((event: WheelEvent): void => {
    if (!event.ctrlKey && !fillsPage()) return;
    event.preventDefault();
    const px = event.deltaY * (event.deltaMode === WheelEvent.DOM_DELTA_LINE ? WHEEL_LINE_PX : 1);
    const by = Math.exp(-px * (event.ctrlKey ? PINCH_ZOOM : WHEEL_ZOOM));
    if (canvas.current !== null) look(zoomedAbout(camera(), by, positionOf(event, canvas.current), size));
  });
  useEffect(() => {
    // A finger scrolls the page, where that is possible, unless the map is enlarged. Two fingers always zoom the map.
    canvas.current?.style.setProperty('touch-action', fillsPage() || view.zoom > 1 ? 'none' : 'pan-y');
  });
  useEffect(() => {
    const element = canvas.current;
    // React would add it as a passive listener, which cannot keep the page from scrolling.
    element?.addEventListener('wheel', onWheel, { passive: false });
    return () => element?.removeEventListener('wheel', onWheel);
  }, [canvas]);
}

/** Whether there is nothing to scroll, so that wheel and fingers can move the map. */
function fillsPage(): boolean {
  const { scrollHeight, clientHeight } = document.documentElement;
  return document.fullscreenElement !== null || scrollHeight <= clientHeight + 1;
}

/** In pixels from the middle of the canvas. */
function positionOf(event: MouseEvent | WheelEvent, canvas: Element = event.currentTarget as Element): Point {
  const { left, top, width, height } = canvas.getBoundingClientRect();
  return { x: event.clientX - left - width / 2, y: event.clientY - top - height / 2 };
}

/** The index of the person nearest to this position; null if there is none near it. */
function personAt({ motion, camera, size }: MapScene, { x, y }: Point): number | null {
  let [found, least]: [number | null, number] = [null, POINTED_WITHIN_PX];
  for (const person of motion.layout.people.keys()) {
    const [atX, atY, radius] = seen(person, motion, camera(), size);
    const far = Math.hypot(atX - size.width / 2 - x, atY - size.height / 2 - y) - radius;
    if (far <= least) [found, least] = [person, far];
  }
  return found;
}

function apart(one: Point, other: Point): number {
  return Math.hypot(one.x - other.x, one.y - other.y);
}

/** Arrow keys select, Enter opens the selected person's graph, and single keys do what the buttons of the page do. */
export function onMapKey(event: KeyboardEvent, scene: MapScene): void {
  const { motion, view, selected, change, goTo } = scene;
  const isTab = event.key === 'Enter' && (event.ctrlKey || event.metaKey);
  if (!isTab && (event.ctrlKey || event.metaKey || event.altKey || isSecondKey(event))) return;
  const direction = DIRECTIONS.get(event.key);
  // The camera follows the selected person.
  const select = (person: number | null): void => change({ selected: scene.idOf(person), middle: null });
  const keys: Readonly<Record<string, () => void>> = {
    '+': () => change(zoomed(view, 1)),
    '=': () => change(zoomed(view, 1)),
    '-': () => change(zoomed(view, -1)),
    '0': () => change({ zoom: 1, middle: null }),
    '[': () => history.back(),
    ']': () => history.forward(),
    e: () => change({ hops: view.hops === 1 ? 2 : 1 }),
    x: () => change(hide(view)),
    p: () =>
      selected !== null && change(pin(view, view.pins.has(`${view.selected}`) ? null : motion.positionOf(selected))),
  };
  const act = hasKeys.get() ? keys[event.key] : undefined;
  if (event.key === 'Enter') goTo(selected, isTab ? 'tab' : 'key');
  else if (event.key === 'Escape' && selected !== null) select(null);
  else if (direction !== undefined) select(nextTowards(motion.layout, selected ?? 0, direction));
  else if (act !== undefined) act();
  else return;
  event.preventDefault();
  event.stopPropagation();
}

const DIRECTIONS: ReadonlyMap<string, readonly [number, number]> = new Map([
  ['ArrowUp', [0, -1]],
  ['ArrowDown', [0, 1]],
  ['ArrowLeft', [-1, 0]],
  ['ArrowRight', [1, 0]],
]);

/** The nearest person in this direction, where distance to the side counts double; `from` if there is none. */
function nextTowards({ x, y }: MapLayout, from: number, [alongX, alongY]: readonly [number, number]): number {
  const [hereX = 0, hereY = 0] = [x[from], y[from]];
  let next = from;
  let least = Infinity;
  for (const [index, thereX] of x.entries()) {
    const thereY = y[index] ?? 0;
    const ahead = (thereX - hereX) * alongX + (thereY - hereY) * alongY;
    const aside = Math.abs((thereX - hereX) * alongY - (thereY - hereY) * alongX);
    if (ahead <= 1 || ahead + 2 * aside >= least) continue;
    least = ahead + 2 * aside;
    next = index;
  }
  return next;
}
