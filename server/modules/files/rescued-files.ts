import { GraphError, type Client } from '#server/client/client.ts';
import { keptPathsMax, takenDown } from './stored-files.ts';

/** The codes with which a cluster that works refuses a file. Any other failure ends the command. */
const refusals: ReadonlySet<string> = new Set([
  'BAD_INPUT',
  'TOO_LARGE',
  'LIMIT_EXCEEDED',
  'FORBIDDEN',
  'NOT_FOUND',
  'PICTURES_UNAVAILABLE',
]);

export interface LeftOutFile {
  readonly address: string;
  /** Why the file could not be sent. Null: there was none to send. */
  readonly refusal: string | null;
}

/**
 * The files of the entities that `import` and `undelete` bring. One that is missing or refused is named
 * once, and its entities come with its path alone. Call `send` for each file, then `keep`, then send the entities.
 */
export class RescuedFiles {
  readonly #client: Client;
  readonly #onLeftOut: (file: LeftOutFile) => void;
  readonly #refusals = new Map<string, string>();
  readonly #named = new Set<string>();
  /** Why the store has failed. The client has retried for as long as it may, so other files do not wait again. */
  #storeFailure: string | null = null;

  constructor(client: Client, onLeftOut: (file: LeftOutFile) => void) {
    this.#client = client;
    this.#onLeftOut = onLeftOut;
  }

  /** `upload` resolves to the path that the cluster gives the file, or to null if there is no file. */
  async send(address: string, upload: () => Promise<string | null>, { needsStore = false } = {}): Promise<void> {
    if (needsStore && this.#storeFailure !== null) return void this.#refusals.set(address, this.#storeFailure);
    try {
      const sent = await upload();
      if (sent !== null && sent !== address) this.#refusals.set(address, `its file was changed; it is ${sent} now`);
    } catch (error) {
      if (!(error instanceof GraphError) || !refusals.has(error.code)) throw error;
      if (needsStore && error.code === 'PICTURES_UNAVAILABLE') this.#storeFailure = error.message;
      // What was taken down in the meantime stays so.
      if (error.reason !== takenDown) this.#refusals.set(address, error.message);
    }
  }

  /** Lets entities refer to these paths, and names those whose files the cluster lacks. */
  async keep(addresses: Iterable<string>): Promise<void> {
    for (const rest = [...addresses]; rest.length > 0;)
      for (const address of await this.#missingOf(rest.splice(0, keptPathsMax))) {
        if (!this.#named.has(address)) this.#onLeftOut({ address, refusal: this.#refusals.get(address) ?? null });
        this.#named.add(address);
      }
  }

  async #missingOf(addresses: readonly string[]): Promise<readonly string[]> {
    const document = 'mutation ($addresses: [String!]!) { missing: keepFileAddresses(addresses: $addresses) }';
    try {
      return (await this.#client.mutate<{ missing: string[] }>(document, { addresses })).missing;
    } catch (error) {
      if (!(error instanceof GraphError) || error.code !== 'FORBIDDEN') throw error;
      // Only operators may keep paths. The cluster then refuses the entities of these files.
      return addresses.filter((address) => this.#refusals.has(address));
    }
  }
}
