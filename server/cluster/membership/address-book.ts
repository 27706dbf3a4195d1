import type { Configuration, MemberAddress } from '#consensus/core/types.ts';
import type { Links } from '#consensus/transport/links.ts';
import { readAddress, writeAddress } from '#server/config/address.ts';
import type { PeerAddress } from '#server/config/config.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Clock } from '../clock.ts';

interface AddressBookOptions {
  readonly links: Pick<Links, 'self' | 'setPeer'>;
  readonly clock: Clock;
  readonly log: Pick<Log, 'warn'>;
  /** The addresses that this node was started with, its own included. */
  readonly peers: ReadonlyMap<string, PeerAddress>;
  readonly publicUrls: ReadonlyMap<string, string>;
}

/**
 * Sources of a node's address, the most trusted first. `directory`: its registration in Redis, made at its last start. `configuration`: the
 * address in the log, under which an operator added it. `given`: what this node was started with. `received`: what the node says about itself
 * over a link; this counts only for nodes that no other source knows.
 */
const sources = ['directory', 'configuration', 'given', 'received'] as const;
type Source = (typeof sources)[number];

/** How many `received` addresses are kept. An unknown node that asks something must be dialled to get its answer. */
const receivedMax = 64;
/** A removed node stays connected for this long, so that it learns of its removal. */
const forgetMs = 10_000;

/** The addresses of the nodes. The book passes them on to the links, so every member can be reached after a restart of any node. */
export class AddressBook {
  readonly #options: AddressBookOptions;
  readonly #entries: Readonly<Record<Source, Map<NodeId, MemberAddress>>> = {
    directory: new Map(),
    configuration: new Map(),
    given: new Map(),
    received: new Map(),
  };
  #configuration: Configuration | null = null;
  /** The nodes whose address is in `#configuration`. */
  #named: ReadonlySet<NodeId> = new Set();

  constructor(options: AddressBookOptions) {
    this.#options = options;
    for (const [text, peer] of options.peers) {
      const id = text as NodeId;
      const publicUrl = options.publicUrls.get(text) ?? '';
      this.#entries.given.set(id, { id, peer: writeAddress(peer), publicUrl });
    }
  }

  /** Null if no source has an address. */
  of(id: NodeId): MemberAddress | null {
    for (const source of sources) {
      const found = this.#entries[source].get(id);
      if (found !== undefined) return found;
    }
    return null;
  }

  /** The addresses of all known nodes, this one included. */
  all(): readonly MemberAddress[] {
    const ids = new Set(sources.flatMap((source) => [...this.#entries[source].keys()]));
    return [...ids].sort().flatMap((id) => this.of(id) ?? []);
  }

  /** The configuration in force has changed. */
  onConfiguration(configuration: Configuration): void {
    // Called at every commit, mostly with the same configuration.
    if (configuration === this.#configuration) return;
    this.#configuration = configuration;
    const { addresses } = configuration;
    const known = this.#entries.configuration;
    const named = addresses ?? [];
    this.#named = new Set(named.map(({ id }) => id));
    for (const address of named) this.#setAgreed(address);
    const gone = [...known.values()].filter(({ id }) => !named.some((address) => address.id === id));
    if (gone.length === 0) return;
    this.#options.clock.after(forgetMs, () => {
      // The node may have been added again since.
      for (const { id, ...address } of gone) {
        if (known.get(id)?.peer !== address.peer || this.#named.has(id)) continue;
        this.#forget(id, 'received');
        this.#forget(id, 'configuration');
      }
    });
  }

  onDirectory(address: MemberAddress): void {
    this.#set('directory', address);
  }

  /**
   * An address that a node gives for itself. It counts only if no other source has one. A node that has the cluster secret is trusted this
   * far. Throws the error of the links if they refuse to dial the address.
   */
  onReceived(address: MemberAddress): void {
    const { received } = this.#entries;
    if (this.of(address.id) !== null && !received.has(address.id)) return;
    const [oldest] = received.keys();
    if (received.size >= receivedMax && !received.has(address.id) && oldest !== undefined)
      this.#forget(oldest, 'received');
    this.#set('received', address);
  }

  /** Forgets the address of a node that did not become a member. If the node waits to join, it reports its address again. */
  onNotAdded(id: NodeId): void {
    this.#forget(id, 'received');
  }

  /** Keeps an address from the configuration even if this node may not dial it. */
  #setAgreed(address: MemberAddress): void {
    try {
      this.#set('configuration', address);
    } catch (error) {
      this.#options.log.warn(
        { address, reason: String(error) },
        'a member was added with an address that this node cannot use',
      );
    }
  }

  #set(source: Source, address: MemberAddress): void {
    const { id } = address;
    const entries = this.#entries[source];
    const known = entries.get(id);
    if (known?.peer === address.peer && known.publicUrl === address.publicUrl) return;
    const before = this.of(id);
    entries.set(id, address);
    try {
      this.#dial(id, before);
    } catch (error) {
      // An address that a node gives for itself is dropped if it may not be dialled.
      if (source === 'received') entries.delete(id);
      throw error;
    }
  }

  #forget(id: NodeId, source: Source): void {
    const before = this.of(id);
    this.#entries[source].delete(id);
    this.#dial(id, before);
  }

  #dial(id: NodeId, before: MemberAddress | null): void {
    const { links } = this.#options;
    const now = this.of(id);
    if (id === links.self || now?.peer === before?.peer) return;
    links.setPeer(id, now === null ? null : readAddress(now.peer));
  }
}

/** Checks an address that came over a link; null if it is invalid. */
export function readMemberAddress(id: NodeId, value: unknown): MemberAddress | null {
  if (typeof value !== 'object' || value === null) return null;
  const { peer, publicUrl } = value as Readonly<Record<keyof MemberAddress, unknown>>;
  if (typeof peer !== 'string' || typeof publicUrl !== 'string' || readAddress(peer) === null) return null;
  return { id, peer, publicUrl };
}
