import { colourOf } from '../../parts/colours.ts';
import { initialsOf, lettersOf } from '../../parts/format.ts';
import type { Size } from '../../parts/use-width.ts';
import { discScale, type Camera } from './map-camera.ts';
import type { MapMotion } from './map-layout.ts';
import { nameOf, type MapPerson } from './map-people.ts';

interface MapPicture {
  readonly motion: MapMotion;
  readonly camera: Camera;
  readonly size: Size;
  /** By the id of the person. */
  readonly avatars: ReadonlyMap<string, HTMLImageElement>;
}

/** Smaller maps have no names. */
const NAMED_FROM_PX2 = 180_000;
const NAME_PX = 12;
const NAME_MAX_PX = 150;
/** Discs below these radii have no name, and no initials. */
const NAMED_FROM_PX = 6;
const INITIALS_FROM_PX = 9;
/** Lines are drawn in this many colours, one path for each. */
const LINE_HUES = 12;
/** With up to this many people lines are drawn at full strength; with more, they are fainter. */
const LINES_CLEAR = 200;
/** The light is painted small, and enlarged by the style sheet, which takes less time. */
const LIGHT_SCALE = 1 / 8;
/** With fewer friends each light is larger, with more it is fainter. */
const LIGHTS_FULL = 12;

/**
 * Draws everybody on the second canvas, and the light behind the groups on the first. Names are left out while people move, and where
 * others are drawn above.
 */
export function paintEverybody(
  [light, people]: readonly HTMLCanvasElement[],
  picture: MapPicture,
  { isNamed }: { readonly isNamed: boolean },
): void {
  paintLight(prepared(light, picture.size, LIGHT_SCALE), picture);
  const context = prepared(people, picture.size);
  paintPeople(context, picture, null);
  if (isNamed && picture.motion.isStill) paintNames(context, picture, null);
}

/** Draws only this person and those whom they know. */
export function paintAround(canvas: HTMLCanvasElement | undefined, picture: MapPicture, lit: number): void {
  const context = prepared(canvas, picture.size);
  paintPeople(context, picture, lit);
  paintNames(context, picture, lit);
}

/** A soft light in the colour of the group behind each friend. */
function paintLight(context: Context, { motion, camera, size }: MapPicture): void {
  const { people, hue } = motion.layout;
  const friends = people.flatMap(({ hop }, index) => (hop === 1 ? [index] : []));
  const larger = Math.max(1, Math.min(2, LIGHTS_FULL / friends.length));
  const fainter = Math.min(1, Math.sqrt(LIGHTS_FULL / friends.length));
  const reach = (Math.min(size.width, size.height) / 3.5) * camera.zoom * larger;
  for (const index of friends) {
    const [x, y] = seen(index, motion, camera, size);
    const fill = context.createRadialGradient(x, y, 0, x, y, reach);
    for (const [nth, alpha] of [0.6, 0.2, 0].entries())
      fill.addColorStop(nth / 2, colourOf(hue[index] ?? 0, { alpha: alpha * fainter }));
    context.fillStyle = fill;
    context.fillRect(x - reach, y - reach, 2 * reach, 2 * reach);
  }
  // It fades towards the edges. A mask in the style sheet would take longer than all the rest of a frame.
  context.translate(size.width / 2, size.height / 2);
  context.scale(size.width / 2, size.height / 2);
  const edge = context.createRadialGradient(0, 0, 0.6, 0, 0, 1);
  edge.addColorStop(0, '#000');
  edge.addColorStop(1, 'transparent');
  context.globalCompositeOperation = 'destination-in';
  context.fillStyle = edge;
  context.fillRect(-1, -1, 2, 2);
  context.globalCompositeOperation = 'source-over';
}

function paintPeople(context: Context, picture: MapPicture, lit: number | null): void {
  const { motion, camera, size } = picture;
  const { people, colours, order } = motion.layout;
  paintLines(context, picture, lit);
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  const { backgroundColor, fontFamily } = getComputedStyle(context.canvas.parentElement ?? context.canvas);
  const near = lit === null ? null : new Set(around(people, lit));
  for (const index of order) {
    if (near?.has(index) === false) continue;
    const [x, y, radius] = seen(index, motion, camera, size);
    if (x < -radius || y < -radius || x > size.width + radius || y > size.height + radius) continue;
    const { id = '', name = '', hop = 2 } = people[index] ?? {};
    if (hop < 2) paintDisc(context, [x, y, radius + 2], backgroundColor);
    paintDisc(context, [x, y, radius], colours[index] ?? '');
    const avatar = picture.avatars.get(id);
    if (avatar?.naturalWidth) paintAvatar(context, [x, y, radius], avatar);
    if (avatar?.naturalWidth || radius < INITIALS_FROM_PX) continue;
    context.fillStyle = '#fff';
    context.font = `600 ${Math.max(radius * 0.72, 8)}px ${fontFamily}`;
    context.fillText(initialsOf(name), x, y + radius * 0.05);
  }
}

function around(people: readonly MapPerson[], lit: number): readonly number[] {
  return [lit, 0, ...(people[lit]?.knows ?? [])];
}

function paintLines(context: Context, picture: MapPicture, lit: number | null): void {
  const { people } = picture.motion.layout;
  // With many lines each one is fainter, or together they would look like one surface.
  const faint = Math.min(1, Math.sqrt(LINES_CLEAR / people.length));
  for (const { alpha, width, has } of lit === null ? LINES : [linesFrom(lit)]) {
    context.globalAlpha = lit === null ? alpha * faint : alpha;
    context.lineWidth = width;
    for (const [nth, path] of linesOf(picture, (one, other) => has(one, other, people)).entries()) {
      context.strokeStyle = colourOf((nth + 0.5) / LINE_HUES);
      context.stroke(path);
    }
  }
  context.globalAlpha = 1;
}

interface Lines {
  readonly alpha: number;
  readonly width: number;
  /** Whether the line between these two is one of them. `one` is the smaller index. */
  readonly has: (one: number, other: number, people: readonly MapPerson[]) => boolean;
}

const LINES: readonly Lines[] = [
  { alpha: 0.3, width: 1, has: (one, other, people) => one > 0 && people[other]?.hop === 2 },
  { alpha: 0.4, width: 1, has: (one, other, people) => one > 0 && people[other]?.hop === 1 },
  { alpha: 0.6, width: 1.5, has: (one) => one === 0 },
];

function linesFrom(lit: number): Lines {
  return { alpha: 0.9, width: 1.5, has: (one, other) => one === lit || other === lit };
}

/** One path for each colour. Lines between friends bend towards the middle, so that those of a group run together. */
function linesOf(
  { motion, camera, size }: MapPicture,
  isDrawn: (one: number, other: number) => boolean,
): readonly Path2D[] {
  const { people, hue } = motion.layout;
  const paths = Array.from({ length: LINE_HUES }, () => new Path2D());
  const [middleX, middleY] = seen(0, motion, camera, size);
  for (const [one, { knows }] of people.entries()) {
    for (const other of knows) {
      if (other <= one || !isDrawn(one, other)) continue;
      const [x1, y1] = seen(one, motion, camera, size);
      const [x2, y2] = seen(other, motion, camera, size);
      const path = paths[Math.floor((hue[other] ?? 0) * LINE_HUES)];
      path?.moveTo(x1, y1);
      if (one === 0 || people[other]?.hop === 2) path?.lineTo(x2, y2);
      else path?.quadraticCurveTo((x1 + x2) * 0.4 + middleX * 0.2, (y1 + y2) * 0.4 + middleY * 0.2, x2, y2);
    }
  }
  return paths;
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/**
 * Names people by the size of their discs, as far as there is space. A name that would touch another one is shortened to its first word, or
 * left out. The name of the highlighted person is always there.
 */
function paintNames(context: Context, { motion, camera, size }: MapPicture, lit: number | null): void {
  if (size.width * size.height < NAMED_FROM_PX2) return;
  const { people } = motion.layout;
  const { color, backgroundColor, fontFamily } = getComputedStyle(context.canvas.parentElement ?? context.canvas);
  context.lineWidth = 4;
  context.lineJoin = 'round';
  context.strokeStyle = backgroundColor;
  context.fillStyle = color;
  context.textAlign = 'center';
  context.textBaseline = 'top';
  const near = lit === null ? people.keys() : new Set(around(people, lit));
  const spots = Array.from(near, (index) => ({ index, at: seen(index, motion, camera, size) })).filter(
    ({ at: [x, y, radius] }) => x > -radius && y > -radius && x < size.width + radius && y < size.height + radius,
  );
  // Names may lie on small dots, or there would be no space for them.
  const taken = spots.flatMap(({ at: [x, y, radius] }) =>
    radius < NAMED_FROM_PX ? [] : [{ left: x - radius, right: x + radius, top: y - radius, bottom: y + radius }],
  );
  for (const { index, at } of spots) {
    const person = people[index];
    const isLit = index === lit;
    if (person === undefined || (at[2] < NAMED_FROM_PX && lit === null)) continue;
    context.font = `${index === 0 || isLit ? 650 : 500} ${NAME_PX}px ${fontFamily}`;
    for (const text of labelsOf(person)) {
      const box = nameBox(at, context.measureText(text).width, isLit ? size : null);
      const isInside = box.left >= 0 && box.right <= size.width && box.bottom <= size.height && box.top >= 0;
      if (!isLit && (!isInside || taken.some((other) => touches(box, other)))) continue;
      taken.push(box);
      // The isolates keep the direction of the name, as `<bdi>` does.
      context.strokeText(`\u2068${text}\u2069`, (box.left + box.right) / 2, box.top);
      context.fillText(`\u2068${text}\u2069`, (box.left + box.right) / 2, box.top);
      break;
    }
  }
}

const labels = new WeakMap<MapPerson, readonly string[]>();

/** The whole name and its first word, both cut to a length that fits between others. */
function labelsOf(person: MapPerson): readonly string[] {
  const known = labels.get(person);
  if (known !== undefined) return known;
  const name = nameOf(person).trim();
  const fitting = [name, name.split(/\s/, 1)[0] ?? ''].map((text) => shortened(text, NAME_MAX_PX));
  labels.set(person, fitting);
  return fitting;
}

/** The position of a name below its disc. `inside`: it is moved sideways to be inside of this size. */
function nameBox([x, y, radius]: Seen, width: number, inside: Size | null): Box {
  const half = width / 2 + 1;
  const middle = inside === null ? x : Math.max(half, Math.min(x, inside.width - half));
  const top = y + radius + 3;
  return { left: middle - half, right: middle + half, top, bottom: top + NAME_PX * 1.25 };
}

function touches(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

/** Middle and radius of a disc, in pixels of the canvas. */
type Seen = readonly [x: number, y: number, radius: number];

export function seen(index: number, { x, y, layout }: MapMotion, camera: Camera, { width, height }: Size): Seen {
  return [
    ((x[index] ?? 0) - camera.x) * camera.zoom + width / 2,
    ((y[index] ?? 0) - camera.y) * camera.zoom + height / 2,
    (layout.radius[index] ?? 0) * discScale(camera),
  ];
}

function paintDisc(context: Context, [x, y, radius]: Seen, colour: string): void {
  context.beginPath();
  context.arc(x, y, radius, 0, 2 * Math.PI);
  context.fillStyle = colour;
  context.fill();
}

/** Covers the disc that was painted last. */
function paintAvatar(context: Context, [x, y, radius]: Seen, image: HTMLImageElement): void {
  const scale = radius / Math.min(image.naturalWidth, image.naturalHeight);
  const [across, down] = [image.naturalWidth * scale, image.naturalHeight * scale];
  context.save();
  context.clip();
  context.imageSmoothingQuality = 'medium';
  context.drawImage(image, x - across, y - down, 2 * across, 2 * down);
  context.restore();
}

type Context = CanvasRenderingContext2D;

/** An empty canvas, on which one unit is one pixel of the page. */
function prepared(canvas: HTMLCanvasElement | undefined, size: Size, scale = Math.min(devicePixelRatio, 2)): Context {
  const context = canvas?.getContext('2d');
  if (!context) throw new Error('This browser has no canvas.');
  const [across, down] = [Math.ceil(size.width * scale), Math.ceil(size.height * scale)];
  if (context.canvas.width !== across) context.canvas.width = across;
  if (context.canvas.height !== down) context.canvas.height = down;
  context.setTransform(1, 0, 0, 1, 0, 0);
  context.clearRect(0, 0, across, down);
  context.setTransform(scale, 0, 0, scale, 0, 0);
  return context;
}

/** Width of a narrow letter in a drawing, at 12 px. Generous, so that a label stays within its space. */
export const LETTER_PX = 7.5;
/** Letters that are about twice as wide: emoji, and the scripts of East Asia. */
const wide =
  /[\p{Extended_Pictographic}\p{Regional_Indicator}\p{Script=Han}\p{Script=Hangul}\p{Script=Hiragana}\p{Script=Katakana}\uff01-\uff60WM]/u;

const columnsOf = (letter: string): number => (wide.test(letter) ? 2 : 1);

export function labelPx(label: string): number {
  return lettersOf(label).reduce((columns, letter) => columns + columnsOf(letter), 0) * LETTER_PX;
}

/** The name, cut so that it takes at most `px`. At least one letter is left. */
export function shortened(name: string, px: number): string {
  if (labelPx(name) <= px) return name;
  let kept = '';
  let left = px - LETTER_PX;
  for (const letter of lettersOf(name)) {
    left -= columnsOf(letter) * LETTER_PX;
    if (left < 0 && kept !== '') break;
    kept += letter;
  }
  return `${kept.trimEnd()}…`;
}
