import { andThen, type MaybePromise } from '#server/gateway/context/maybe-promise.ts';
import { oncePerRun } from '#server/gateway/operation/once-per-run.ts';
import type { OperationContext } from '#server/gateway/operation/operation-context.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Dimensions } from './picture-sizes.ts';
import { readFileEntity } from './file-server.ts';
import { signedUrlPeriodMs, readSecret, signedUrl } from './signed-urls.ts';
import { factsOf, isPrivateKey, filePath, fileEntityType, fileUse, type FileFacts } from './stored-files.ts';

const secretOfRun = oncePerRun((_: null, { unfiltered }) => readSecret(unfiltered));

/**
 * A file in a property of an entity. It keeps the dimensions of a picture, and its signed URL for one period. Neither the dimensions nor the secret
 * ever change, so an answer need not depend on them.
 */
export class HeldFile {
  readonly #key: string;
  readonly #holder: EntityId;
  #url: string;
  /** Until when the URL is valid. 0: it is not signed. */
  #untilMs = 0;
  #dimensions: Dimensions | null = null;

  constructor(key: string, holder: EntityId) {
    this.#key = key;
    this.#holder = holder;
    this.#url = filePath(key);
  }

  url(context: OperationContext): MaybePromise<string> {
    if (!isPrivateKey(this.#key)) return this.#url;
    const untilMs = context.endOfPeriod(signedUrlPeriodMs) + signedUrlPeriodMs;
    if (untilMs === this.#untilMs) return this.#url;
    return andThen(secretOfRun(null, context), (secret) => {
      if (secret === null) return this.#url;
      this.#untilMs = untilMs;
      return (this.#url = signedUrl({ key: this.#key, holder: this.#holder, untilMs }, secret));
    });
  }

  /** The name, type and size of a file, or null if it is not there. They are read each time, so that answers follow when it is taken down. */
  facts({ unfiltered }: OperationContext): MaybePromise<FileFacts | null> {
    return andThen(readFileEntity(unfiltered, this.#key), (file) => file && factsOf(file.properties));
  }

  /** The width and the height. Null if they were not stored with the picture. */
  dimensions({ unfiltered }: OperationContext): MaybePromise<Dimensions | null> {
    if (this.#dimensions !== null) return this.#dimensions;
    const use = andThen(unfiltered.unique(fileEntityType, this.#key), (id) =>
      id === null ? null : unfiltered.association(id, fileUse.type, this.#holder),
    );
    return andThen(use, (edge) => {
      const { width, height } = edge?.properties ?? {};
      return typeof width === 'number' && typeof height === 'number' ? (this.#dimensions = { width, height }) : null;
    });
  }
}
