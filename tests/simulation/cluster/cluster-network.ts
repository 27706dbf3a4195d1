import type { NodeId } from '#consensus/core/types.ts';
import type { Channel } from '#consensus/transport/links.ts';
import { CutLinks } from '../consensus/cut-links.ts';
import type { Random } from '../random.ts';
import type { ClusterProfile } from './cluster-profile.ts';

/** The state of the connections between nodes, and the delay of frames. */
export class ClusterNetwork extends CutLinks {
  readonly #profile: ClusterProfile;
  readonly #random: Random;
  readonly #nowUs: () => number;
  /** Arrival time of the last frame for each direction and channel. The next one arrives later. */
  readonly #arrivals = new Map<string, number>();
  isCalm = false;

  constructor(options: { readonly profile: ClusterProfile; readonly random: Random; readonly nowUs: () => number }) {
    super();
    this.#profile = options.profile;
    this.#random = options.random;
    this.#nowUs = options.nowUs;
  }

  /**
   * Stalls one connection for a time, but not the others between the same nodes. Frames sent during that time arrive
   * afterwards.
   */
  stall(frame: { readonly from: NodeId; readonly to: NodeId; readonly channel: Channel }, lengthUs: number): void {
    const way = wayOf(frame);
    this.#arrivals.set(way, Math.max(this.#nowUs() + lengthUs, this.#arrivals.get(way) ?? 0));
  }

  /** Microseconds until the frame arrives, or null if it is lost. */
  delayUs(frame: { readonly from: NodeId; readonly to: NodeId; readonly channel: Channel }): number | null {
    const { from, to } = frame;
    const { delayUs, lossProbability } = this.#profile;
    if (this.isCut(from, to) || (!this.isCalm && this.#random.chance(lossProbability))) return null;
    const [least, most] = this.isCalm ? [50, 300] : delayUs;
    const way = wayOf(frame);
    const now = this.#nowUs();
    const arrival = Math.max(now + this.#random.between(least, most), (this.#arrivals.get(way) ?? 0) + 1);
    this.#arrivals.set(way, arrival);
    return arrival - now;
  }
}

function wayOf({
  from,
  to,
  channel,
}: {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly channel: Channel;
}): string {
  return `${from}>${to} ${channel}`;
}
