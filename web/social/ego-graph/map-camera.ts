import { useEffect, useEffectEvent, useRef, useLayoutEffect, useState } from 'react';
import type { Size } from '../../parts/use-width.ts';
import { useMedia } from '../../parts/window.ts';
import { keptPosition, keptZoom, ZOOM_MAX, type EgoView, type Point } from './ego-view.ts';
import type { MapMotion } from './map-layout.ts';

/** What the map shows, and what can be done on it, for the code that reads the pointer and the keys. People are given by their index. */
export interface MapScene {
  readonly motion: MapMotion;
  readonly size: Size;
  readonly view: EgoView;
  readonly selected: number | null;
  readonly camera: () => Camera;
  /** Moves the camera at once. The URL names its position a little later. */
  readonly look: (camera: Camera) => void;
  /** Changes this part of the view, and keeps the camera where it is. */
  readonly change: (part: Partial<EgoView>) => void;
  /** Null for the person in the middle, whom the page is about anyway. */
  readonly idOf: (person: number | null) => string | null;
  /** Opens the graph of a person: in the same tab, in a new one, or with the focus in the next picture, after a key. */
  readonly goTo: (person: number | null, how?: 'tab' | 'key') => void;
  readonly paint: () => void;
}

/** The part of the map that is visible: the point in the middle of the canvas, and the zoom. */
export interface Camera extends Point {
  readonly zoom: number;
}

/** Discs grow less than the space between them, so that zooming in makes space for names. */
const DISC_GROWTH = 0.6;
/** How far the map can be dragged beyond its edge, as a share of its size. */
const BEYOND = 0.25;

function cameraOf({ zoom, middle }: EgoView, selected: Point | null, size: Size): Camera {
  return middle === null
    ? bounded({ ...(selected ?? { x: 0, y: 0 }), zoom }, size, 0)
    : bounded({ ...middle, zoom }, size, BEYOND);
}

/** The view with what the camera shows, as far as the URL can hold it. */
function viewFrom(view: EgoView, camera: Camera): EgoView {
  const middle = keptPosition(camera);
  const zoom = keptZoom(camera.zoom);
  return { ...view, zoom, middle: zoom === 1 && middle.x === 0 && middle.y === 0 ? null : middle };
}

/** `by`: pixels of the canvas. */
export function moved(camera: Camera, by: Point, size: Size): Camera {
  const { x, y, zoom } = camera;
  return bounded({ x: x - by.x / zoom, y: y - by.y / zoom, zoom }, size, BEYOND);
}

/** Zooms so that the point of the map at `about`, in pixels from the middle of the canvas, stays where it is. */
export function zoomedAbout(camera: Camera, by: number, about: Point, size: Size): Camera {
  const zoom = Math.min(Math.max(camera.zoom * by, 1), ZOOM_MAX);
  const shift = 1 / camera.zoom - 1 / zoom;
  return bounded({ x: camera.x + about.x * shift, y: camera.y + about.y * shift, zoom }, size, 0);
}

/** From pixels from the middle of the canvas to a point of the map. */
export function onMap({ x, y, zoom }: Camera, at: Point): Point {
  return { x: x + at.x / zoom, y: y + at.y / zoom };
}

export function discScale({ zoom }: Camera): number {
  return zoom ** DISC_GROWTH;
}

/** `share`: how far the camera has come from `one` to `other`. */
function between(one: Camera, other: Camera, share: number): Camera {
  const part = (key: keyof Camera): number => one[key] * (1 - share) + other[key] * share;
  return { x: part('x'), y: part('y'), zoom: part('zoom') };
}

/** The nearest camera that shows nothing beyond the map, or at most the share `beyond` of it. */
function bounded({ x, y, zoom }: Camera, { width, height }: Size, beyond: number): Camera {
  const within = (value: number, size: number): number => {
    const max = (size / 2) * (1 - 1 / zoom) + (size * beyond) / zoom;
    return Math.min(Math.max(value, -max), max);
  };
  return { x: within(x, width), y: within(y, height), zoom };
}

const GLIDE_MS = 200;
/** The URL names the position of the camera this long after its last movement, because browsers limit how often the URL may change. */
const WRITTEN_AFTER_MS = 300;

interface CameraOptions {
  readonly view: EgoView;
  readonly size: Size;
  readonly selected: Point | null;
  readonly onChange: (next: EgoView) => void;
  readonly paint: () => void;
}

/** The camera glides to what the view says, and follows wheel and fingers at once. */
export function useCamera(options: CameraOptions): Pick<MapScene, 'camera' | 'look' | 'change'> & { isStill: boolean } {
  const { view, size, selected, onChange, paint } = options;
  const target = cameraOf(view, selected, size);
  const now = useRef<Camera>(target);
  /** Whether it has been moved by hand since the view was last written. */
  const isHeld = useRef(false);
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const isStill = useGlide(`${target.x} ${target.y} ${target.zoom}`, GLIDE_MS, (share) => {
    if (!isHeld.current) now.current = between(now.current, target, share);
    paint();
  });
  const change: MapScene['change'] = (part) => {
    const seen = viewFrom(view, isHeld.current ? now.current : target);
    clearTimeout(timer.current);
    isHeld.current = false;
    onChange({ ...seen, ...part });
  };
  const write = useEffectEvent(() => change({}));
  useEffect(() => () => clearTimeout(timer.current), []);
  const look = (camera: Camera): void => {
    now.current = camera;
    isHeld.current = true;
    paint();
    clearTimeout(timer.current);
    timer.current = setTimeout(write, WRITTEN_AFTER_MS);
  };
  return { camera: () => now.current, look, change, isStill };
}

/**
 * Moves something to a new position whenever `to` changes: in each frame by a share of what is left of the way, which grows to 1 in `lastsMs`.
 * With `prefers-reduced-motion` it is there at once. Returns whether it has arrived.
 */
export function useGlide(to: unknown, lastsMs: number, moveOn: (share: number) => void): boolean {
  const isCalm = useMedia('(prefers-reduced-motion: reduce)');
  const [arrivedAt, setArrivedAt] = useState<unknown>(null);
  const onFrame = useEffectEvent(moveOn);
  useLayoutEffect(() => {
    let frame = 0;
    let beganMs: number | null = null;
    const move = (nowMs: number): void => {
      beganMs ??= nowMs;
      const share = isCalm ? 1 : Math.min((nowMs - beganMs) / lastsMs, 1);
      onFrame(share ** 2);
      if (share < 1) frame = requestAnimationFrame(move);
      else setArrivedAt(to);
    };
    move(performance.now());
    return () => cancelAnimationFrame(frame);
  }, [to, lastsMs, isCalm]);
  return arrivedAt === to;
}
