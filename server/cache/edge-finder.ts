import { bound } from '#server/graph/bound.ts';
import { mix } from '#server/graph/mix.ts';

/** A list of up to this many edges is always scanned. */
const scannedEdgesMax = bound(128, { small: 2 });
/** Building a table costs about as much as this many scans of its list. */
export const scansPerBuild = bound(8, { small: 1 });
const slotsPerEdge = 1.5;
/** The objects of a finder and of its table. */
const finderBytes = 250;
const noSlots = new Uint16Array(1);

/** The memory that the finder of a list may take. 0: the list is too short for one. */
export function finderBytesFor(edges: number): number {
  return edges > scannedEdgesMax ? finderBytes + edges * slotsPerEdge * noSlots.BYTES_PER_ELEMENT : 0;
}

/**
 * Finds the edges of a long list by their ends, as in "am I a member?". It has a hash table of the older edges, and scans those that were appended
 * since. The table is built when scans have cost as much as that will. Any other change of the list needs a new finder.
 */
export class EdgeFinder {
  readonly #width: number;
  /** Linear probing. A slot has the number of an edge, counted from 1; 0: it is free. */
  #slots = noSlots;
  /** The table has the edges before this offset. */
  #end = 0;
  #scanned = 0;

  /** `width`: how many numbers an edge has. The first is its end. */
  constructor(width: number) {
    this.#width = width;
  }

  /** Where the edge starts, or -1. */
  offsetOf(edges: readonly number[], to: number): number {
    if (this.#scanned >= scansPerBuild * edges.length) this.#build(edges);
    const [slots, width] = [this.#slots, this.#width];
    for (let slot = homeOf(to, slots); slots[slot]; slot = (slot + 1) % slots.length) {
      const offset = ((slots[slot] ?? 0) - 1) * width;
      if (edges[offset] === to) return offset;
    }
    let offset = edges.length - width;
    while (offset >= this.#end && edges[offset] !== to) offset -= width;
    this.#scanned += edges.length - width - offset;
    return offset >= this.#end ? offset : -1;
  }

  #build(edges: readonly number[]): void {
    const count = edges.length / this.#width;
    const slots = new Uint16Array(Math.ceil(count * slotsPerEdge));
    for (let nth = 0; nth < count; nth++) {
      let slot = homeOf(edges[nth * this.#width] ?? 0, slots);
      while (slots[slot] !== 0) slot = (slot + 1) % slots.length;
      slots[slot] = nth + 1;
    }
    this.#slots = slots;
    this.#end = edges.length;
    this.#scanned = 0;
  }
}

function homeOf(id: number, { length }: Uint16Array): number {
  return (mix(mix(id / 2 ** 32) ^ id) >>> 1) % length;
}
