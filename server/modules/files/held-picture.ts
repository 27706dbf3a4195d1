import { andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { oncePerRun } from '#server/gateway/context/once-per-run.ts';
import type { OperationContext } from '#server/gateway/context/operation-context.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Dimensions } from './picture-sizes.ts';
import { readPicture } from './picture-files.ts';
import { addressPeriodMs, readSecret, signedAddress } from './private-pictures.ts';
import { factsOf, isPrivateKey, pictureAddress, pictureType, pictureUse, type FileFacts } from './stored-pictures.ts';

const secretOfRun = oncePerRun((_: null, { unfiltered }) => readSecret(unfiltered));

/**
 * A picture in a property of an entity. It keeps its dimensions, and its signed address for one period. Neither the dimensions nor the secret
 * ever change, so an answer need not depend on them.
 */
export class HeldPicture {
  readonly #key: string;
  readonly #holder: EntityId;
  #address: string;
  /** Until when the address is valid. 0: it is not signed. */
  #untilMs = 0;
  #dimensions: Dimensions | null = null;

  constructor(key: string, holder: EntityId) {
    this.#key = key;
    this.#holder = holder;
    this.#address = pictureAddress(key);
  }

  address(context: OperationContext): MaybePromise<string> {
    if (!isPrivateKey(this.#key)) return this.#address;
    const untilMs = context.endOfPeriod(addressPeriodMs) + addressPeriodMs;
    if (untilMs === this.#untilMs) return this.#address;
    return andThen(secretOfRun(null, context), (secret) => {
      if (secret === null) return this.#address;
      this.#untilMs = untilMs;
      return (this.#address = signedAddress({ key: this.#key, holder: this.#holder, untilMs }, secret));
    });
  }

  /** The name, type and size of a file, or null if it is not there. They are read each time, so that answers follow when it is taken down. */
  facts({ unfiltered }: OperationContext): MaybePromise<FileFacts | null> {
    return andThen(readPicture(unfiltered, this.#key), (file) => file && factsOf(file.properties));
  }

  /** The width and the height. Null if they were not stored with the picture. */
  dimensions({ unfiltered }: OperationContext): MaybePromise<Dimensions | null> {
    if (this.#dimensions !== null) return this.#dimensions;
    const use = andThen(unfiltered.unique(pictureType, this.#key), (id) =>
      id === null ? null : unfiltered.association(id, pictureUse.type, this.#holder),
    );
    return andThen(use, (edge) => {
      const { width, height } = edge?.properties ?? {};
      return typeof width === 'number' && typeof height === 'number' ? (this.#dimensions = { width, height }) : null;
    });
  }
}
