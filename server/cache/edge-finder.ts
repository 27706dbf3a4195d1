/**
 * Finds the edges of a long list by their ends, as in "am I a member?". A finder has a hash table of the older edges, and scans those that were appended
 * since. The table is built when scans have cost as much as that will. Any other change of the list resets the finder.
 *
 * It lies at the `end` of the list's block. From there backwards: how many edges the table has, how many were scanned, and the slots of the table, two
 * in a word. They are probed linearly. A slot has the number of an edge, counted from 1; 0: it is free.
 */
import { bound } from '#server/graph/bound.ts';
import { mix } from '#server/graph/mix.ts';
import type { PackedEdges } from './packed-edges.ts';

/** A list of up to this many edges is always scanned. */
const scannedEdgesMax = bound(128, { small: 2 });
/** Building a table costs about as much as this many scans of its list. */
export const scansPerBuild = bound(8, { small: 1 });
const headWords = 2;

/** The words for the finder of a list. 0: the list is too short for one. */
export function finderWordsFor(edges: number): number {
  return edges > scannedEdgesMax ? headWords + slotsFor(edges) / 2 : 0;
}

export function resetFinder(words: Int32Array, end: number): void {
  words[end - 1] = 0;
  words[end - 2] = 0;
}

/** The number of the edge, or -1. */
export function findEdge(edges: PackedEdges, end: number, to: number): number {
  const { words, count } = edges;
  if ((words[end - 2] ?? 0) >= scansPerBuild * count) build(edges, end);
  const known = words[end - 1] ?? 0;
  const slots = slotsFor(known);
  for (let slot = known === 0 ? -1 : homeOf(to, slots); slot >= 0; slot = slot + 1 === slots ? 0 : slot + 1) {
    const nth = slotAt(words, end, slot) - 1;
    if (nth < 0) break;
    if (edges.to(nth) === to) return nth;
  }
  if (known === count) return -1;
  const found = edges.scan(to, known);
  words[end - 2] = (words[end - 2] ?? 0) + count - Math.max(found, known);
  return found;
}

function build(edges: PackedEdges, end: number): void {
  const { words, count } = edges;
  const slots = slotsFor(count);
  words.fill(0, end - finderWordsFor(count), end);
  for (let nth = 0; nth < count; nth++) {
    let slot = homeOf(edges.to(nth), slots);
    while (slotAt(words, end, slot) !== 0) slot = slot + 1 === slots ? 0 : slot + 1;
    const at = wordOf(end, slot);
    words[at] = (words[at] ?? 0) | ((nth + 1) << shiftOf(slot));
  }
  words[end - 1] = count;
}

/** An even number: 1.5 for each edge. */
function slotsFor(edges: number): number {
  return ((3 * edges + 3) >> 2) << 1;
}

function slotAt(words: Int32Array, end: number, slot: number): number {
  return ((words[wordOf(end, slot)] ?? 0) >>> shiftOf(slot)) & 0xffff;
}

function wordOf(end: number, slot: number): number {
  return end - headWords - 1 - (slot >> 1);
}

function shiftOf(slot: number): number {
  return (slot & 1) << 4;
}

function homeOf(id: number, slots: number): number {
  return (mix(mix(id / 2 ** 32) ^ id) >>> 1) % slots;
}
