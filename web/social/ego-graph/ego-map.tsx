import { useNavigate, useRouter } from '@tanstack/react-router';
import { useEffect, useEffectEvent, useMemo, useRef, useState, type ReactNode } from 'react';
import { connection } from '../../connection/page-client.ts';
import { isPicture } from '../../parts/picture.tsx';
import { countOf } from '../../parts/format.ts';
import { useTheme } from '../../parts/theme.ts';
import { useMedia } from '../../parts/window.ts';
import type { Size } from '../../parts/use-width.ts';
import { EgoSelection } from './ego-tools.tsx';
import { readEgoView, searchThere, writeEgoView, type EgoView } from './ego-view.ts';
import { onMapKey, usePointer, useWheel } from './map-input.ts';
import { MapLayout, MapMotion } from './map-layout.ts';
import { paintAround, paintEverybody } from './map-paint.ts';
import { nameOf, type MapPerson } from './map-people.ts';
import { useCamera, useGlide, type MapScene } from './map-camera.ts';

const PEOPLE_MOVE_MS = 700;

/** Id of the person whose picture takes the focus when it opens. Set when it is opened by keyboard, so that the focus is not lost. */
let takesFocus: string | null = null;

export interface EgoMapProps {
  readonly people: readonly MapPerson[];
  readonly size: Size;
  readonly view: EgoView;
  readonly onChange: (next: EgoView) => void;
}

/** Up to 2,000 people around a person, on canvases. It is one tab stop; `EgoList` shows the same people as text. */
export function EgoMap({ people, size, view, onChange }: EgoMapProps): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  const goToId = useGoTo(view);
  const motion = useMapMotion(people, size, view);
  const [pointed, setPointed] = useState<string | null>(null);
  const indexOf = (id: string | null): number | null => {
    const index = people.findIndex((person) => person.id === id);
    return index < 0 ? null : index;
  };
  const selected = indexOf(view.selected);
  const spot = useSpot(indexOf(pointed) ?? selected);
  const paintSpot = (): void => {
    const canvas = box.current?.querySelectorAll('canvas')[2 + spot.layer];
    if (spot.isOn) paintAround(canvas, { motion, camera: camera(), size, avatars }, spot.person);
  };
  const paint = (): void => {
    if (box.current === null) return;
    const picture = { motion, camera: camera(), size, avatars };
    paintEverybody([...box.current.querySelectorAll('canvas')], picture, { isNamed: !spot.isOn });
    paintSpot();
  };
  const avatars = useAvatars(people, paint);
  const at = selected === null ? null : { x: motion.layout.x[selected] ?? 0, y: motion.layout.y[selected] ?? 0 };
  const { camera, look, change, isStill } = useCamera({ view, size, selected: at, onChange, paint });
  const isThere = useGlide(motion, PEOPLE_MOVE_MS, (share) => {
    motion.moveOn(share);
    paint();
  });
  useRepaint(paint, spot.isOn);
  useEffect(paintSpot);
  useEffect(() => {
    if (takesFocus !== people[0]?.id) return;
    takesFocus = null;
    box.current?.focus({ preventScroll: true });
  }, [people]);
  const idOf: MapScene['idOf'] = (person) => (person === 0 ? null : (people[person ?? -1]?.id ?? null));
  const goTo: MapScene['goTo'] = (person, how) => goToId(idOf(person), how);
  const scene: MapScene = { motion, size, view, selected, camera, look, change, idOf, goTo, paint };
  useWheel(box, scene);
  return (
    <>
      <div
        ref={box}
        className={`ego-canvas${pointed === null ? '' : ' ego-pointed'}${spot.isOn ? ' ego-lit' : ''}`}
        style={{ inlineSize: size.width, blockSize: size.height }}
        tabIndex={0}
        role="application"
        aria-label={`${nameOf(people[0])} and ${countOf(people.length - 1, 'person', 'people')} nearby. Arrow keys select people, Enter shows their graph.`}
        data-still={isStill && isThere}
        {...usePointer(scene, setPointed)}
        onKeyDown={(event) => onMapKey(event, scene)}
      >
        <canvas className="ego-light" aria-hidden />
        <canvas aria-hidden />
        {[0, 1].map((layer) => (
          <canvas key={layer} aria-hidden className="ego-spot" data-on={spot.isOn && spot.layer === layer} />
        ))}
      </div>
      <EgoSelection people={people} view={view} onChange={onChange} positionOf={(index) => motion.positionOf(index)} />
    </>
  );
}

function useMapMotion(people: readonly MapPerson[], { width, height }: Size, view: EgoView): MapMotion {
  // The view is a new object after every change, also of the selection.
  const pins = writeEgoView(view).pin;
  const layout = useMemo(
    () => new MapLayout(people, { width, height }, readEgoView(pins === undefined ? {} : { pin: pins }).pins),
    [people, width, height, pins],
  );
  const [last, setLast] = useState<MapMotion | null>(null);
  if (last?.layout === layout) return last;
  const next = new MapMotion(layout, last);
  setLast(next);
  return next;
}

/** The pictures of people, by their ids. The map is painted again when they arrive. */
function useAvatars(people: readonly MapPerson[], paint: () => void): ReadonlyMap<string, HTMLImageElement> {
  const [avatars] = useState(() => new Map<string, HTMLImageElement>());
  const paintNow = useEffectEvent(paint);
  useEffect(() => {
    // Pictures that arrive together are painted together.
    let timer: ReturnType<typeof setTimeout> | undefined;
    const paintSoon = (): void => {
      clearTimeout(timer);
      timer = setTimeout(paintNow, 50);
    };
    avatars.clear();
    for (const { id, properties: { picture } = {} } of people) {
      if (!isPicture(picture)) continue;
      const image = Object.assign(new Image(), { crossOrigin: '', src: `${connection.origin}/${picture}` });
      image.addEventListener('load', paintSoon);
      avatars.set(id, image);
    }
  }, [people, avatars]);
  return avatars;
}

/** The person on whom the light is. Two canvases alternate, so that one person fades out while the next one fades in. */
function useSpot(person: number | null) {
  const [spot, setSpot] = useState({ person: -1, layer: 0 });
  if (person !== null && person !== spot.person) setSpot({ person, layer: 1 - spot.layer });
  return { ...spot, isOn: person !== null };
}

/**
 * Paints again when the theme has changed, because the colours change with it, when the fonts have loaded, and when names come or go,
 * because somebody is highlighted.
 */
function useRepaint(paint: () => void, isLit: boolean): void {
  const theme = useTheme();
  const isDark = useMedia('(prefers-color-scheme: dark)');
  const repaint = useEffectEvent(paint);
  useEffect(() => repaint(), [theme, isDark, isLit]);
  useEffect(() => void document.fonts.ready.then(() => repaint()), []);
}

function useGoTo(view: EgoView): (id: string | null, how?: 'tab' | 'key') => void {
  const navigate = useNavigate();
  const router = useRouter();
  return (id, how) => {
    if (id === null) return;
    const there = { to: '/u/$id', params: { id }, search: searchThere(view) } as const;
    if (how === 'tab') window.open(router.history.createHref(router.buildLocation(there).href));
    else void navigate(there);
    if (how === 'key') takesFocus = id;
  };
}
