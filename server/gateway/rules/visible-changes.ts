/** Decides which changes of the graph a subscriber receives, if rules hide some entities from it. */
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { lostProperties } from '#server/graph/query/scan.ts';
import { callersOf } from '#server/graph/rules/callers.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { NodeService, ReadSession } from '#server/cluster/node-service.ts';
import { readAtOneIndex } from '../context/read-at-one-index.ts';
import type { Reader } from '../context/reader.ts';
import { allOf } from '../context/maybe-promise.ts';
import { inSlice } from '../context/time-slices.ts';
import type { Actor } from './actors.ts';
import { falseIfUnknown, PastReader } from './past-reader.ts';
import { ReadAuthorizer, type AuthorizerOptions } from './read-authorizer.ts';
import { VisibleGraph } from './visible-graph.ts';
import type { SchemaHistory } from './schema-history.ts';

export interface ChangeToCheck {
  /** An entity or an association. */
  readonly about: Pick<Entity, 'id' | 'type'> | Pick<Association, 'from' | 'type' | 'to'>;
  readonly isRemoval: boolean;
}

type Service = Pick<NodeService, 'openRead'> & SchemaHistory;

export class VisibleChanges {
  readonly #service: Service;
  readonly #declarations: Declarations;
  readonly #actor: Actor;
  readonly #client: string | undefined;

  constructor(service: Service, declarations: Declarations, actor: Actor, client?: string) {
    this.#client = client;
    this.#service = service;
    this.#declarations = declarations;
    this.#actor = actor;
  }

  /**
   * Whether the subscriber could see what has changed at its commit, and can see it now; for a removal, whether it could before. Rejects with a
   * GraphError if this cannot be decided: HISTORY_GONE, or a transient one, after which the subscriber can continue from this commit.
   */
  async isVisible(change: ChangeToCheck, commit: LogIndex): Promise<boolean> {
    if (this.#isOpen(change)) return true;
    const session = await this.#service.openRead({
      consistency: 'LOCAL',
      atLeast: 0 as LogIndex,
      client: this.#client,
    });
    try {
      await session.advance(commit);
    } catch (error) {
      session.close();
      throw error;
    }
    return readAtOneIndex(session, (reader) =>
      inSlice(session.client, () => this.#isVisibleIn(reader, session, change, commit)),
    );
  }

  /** Whether everybody may read it, so that nothing needs to be looked up. */
  #isOpen({ about }: ChangeToCheck): boolean {
    const rights = rightsOf(this.#declarations);
    if ('id' in about) return rights.isOpen(about.type);
    const { isFromOpen, isToOpen, ofEdges } = rights.listOf(about.type);
    return isFromOpen && isToOpen && ofEdges === null;
  }

  async #isVisibleIn(
    reader: Reader,
    session: ReadSession,
    { about, isRemoval }: ChangeToCheck,
    commit: LogIndex,
  ): Promise<boolean> {
    const now = { reader, declarations: this.#declarations, actor: this.#actor, history: this.#service };
    const wasVisibleAt = async (index: number): Promise<boolean> => {
      // The subscriber is the entity that its token stands for now.
      const person = await new ReadAuthorizer(now).subject();
      const actor = { ...this.#actor, ...(person === null ? { subject: null } : { person }) };
      const past = new PastReader(session, index as LogIndex);
      const wasVisible = await sees({ ...now, actor, reader: past }, about).catch(falseIfUnknown);
      const caller =
        wasVisible || person === null || callersOf(this.#declarations).length === 0 ? null : await past.entity(person);
      await past.untilFilled();
      // To go on would skip a change that the subscriber may have had the right to see.
      if (!wasVisible && (past.hasGap || caller?.properties === lostProperties)) throw past.historyGone();
      return wasVisible;
    };
    // The earlier commits of a large deletion may have removed what gave the right to read, or what denied it.
    if (isRemoval) return wasVisibleAt((session.deletionBegunAt(commit) ?? commit) - 1);
    if (!(await sees(now, about))) return false;
    // The last change tells no more than a query does.
    return session.effectsAfter(cacheKeyOfChange(about), commit)?.length === 0 || wasVisibleAt(commit);
  }
}

async function sees(options: AuthorizerOptions, about: ChangeToCheck['about']): Promise<boolean> {
  const visible = new VisibleGraph(options);
  if ('id' in about) return (await visible.entity(about.id)) !== null;
  const ends = await allOf([visible.entity(about.from), visible.entity(about.to)]);
  return !ends.includes(null) && visible.allowsEdge(about);
}

function cacheKeyOfChange(about: ChangeToCheck['about']): CacheKey {
  return 'id' in about
    ? { kind: 'entity', id: about.id }
    : { kind: 'association', from: about.from, type: about.type, to: about.to };
}
