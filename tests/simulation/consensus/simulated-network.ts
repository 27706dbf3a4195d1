import type { Message, NodeId } from '#consensus/core/types.ts';
import type { Random } from '../random.ts';
import { CutLinks } from './cut-links.ts';
import type { FaultProfile } from './fault-profile.ts';

/**
 * Which links work, how many messages they lose and duplicate, and their delay. A cut also stops messages under way,
 * because it is checked again on delivery.
 */
export class SimulatedNetwork extends CutLinks {
  readonly #profile: FaultProfile;
  readonly #random: Random;
  readonly #deliverIn: (delayUs: number, message: Message) => void;
  /** Nodes whose links no longer lose, duplicate or delay messages. */
  #calm: ReadonlySet<NodeId> = new Set();

  constructor(options: {
    readonly profile: FaultProfile;
    readonly random: Random;
    readonly deliverIn: (delayUs: number, message: Message) => void;
  }) {
    super();
    this.#profile = options.profile;
    this.#random = options.random;
    this.#deliverIn = options.deliverIn;
  }

  send(message: Message): void {
    const { lossProbability, duplicationProbability } = this.#profile;
    const isCalm = this.#calm.has(message.from) && this.#calm.has(message.to);
    if (this.isCut(message.from, message.to) || (!isCalm && this.#random.chance(lossProbability))) return;
    this.#deliverIn(isCalm ? this.#random.between(50, 300) : this.#delayUs(), message);
    if (!isCalm && this.#random.chance(duplicationProbability)) this.#deliverIn(3 * this.#delayUs(), message);
  }

  /** From now on these nodes reach each other quickly and without losses. */
  calm(ids: readonly NodeId[]): void {
    this.#calm = new Set(ids);
    for (const from of ids) for (const to of ids) this.join(from, to);
  }

  #delayUs(): number {
    const { delayUs, lateProbability, lateUs } = this.#profile;
    const [least, most] = delayUs;
    return this.#random.between(least, most) + (this.#random.chance(lateProbability) ? this.#random.below(lateUs) : 0);
  }
}
