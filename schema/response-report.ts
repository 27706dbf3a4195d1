import type { Role } from './generated/server.ts';

/** The content of `extensions.instaface` in a response. */
export interface ResponseReport {
  readonly node: string;
  readonly role: Role;
  readonly term: number;
  /** The log index that the answer is true at, as a decimal string. */
  readonly index: string;
  /** For a live query with async fields: the log index of its earliest read. The answer may lack later commits. */
  readonly shown?: string;
  /** The commit that an event of a subscription is about. Left out in other answers. */
  readonly commit?: string;
  /** Time since this node last heard from the leader: how stale a LOCAL answer may be. 0 on the leader; null: never. */
  readonly leaderHeardMs: number | null;
  /** This node has just started, and another one answers faster. */
  readonly warming?: true;
  /** Rules bind the client, so the counters and the times below are 0: they would show how many hidden entities the query has met. */
  readonly hidesFigures?: true;
  readonly cacheHits: number;
  readonly cacheMisses: number;
  readonly leaderFetches: number;
  readonly databaseFetches: number;
  /** 0: the response was cached. */
  readonly runs: number;
  /** For operators: the fields that asked the leader or the database. Left out if there are none. */
  readonly misses?: readonly FieldMiss[];
  /** For operators who ask for them, also as a person: how each list was read. Such an answer hides no figures, and has `misses`. */
  readonly plans?: readonly PlanOfList[];
  /** How many plans the answer does not list, since there are too many. Left out if it lists all. */
  readonly plansLeftOut?: number;
  /** For operators: why other clients cannot get the answer of this query from the cache. Left out if they can. */
  readonly notShared?: string;
  /** Fields whose lists may be incomplete, since finding all items would take too long. Left out if there are none. */
  readonly partial?: readonly string[];
  /** How many errors the answer does not list, since there are too many. Left out if it lists all. */
  readonly errorsLeftOut?: number;
  readonly ms: { readonly total: number; readonly wait: number; readonly fetch: number; readonly execute: number };
}

/** Look-ups of one field that memory could not answer, for one reason. It holds names of the schema, but no arguments, aliases or ids. */
export interface FieldMiss {
  /** The names of the fields that lead to it: from the root, or from the type of its fragment. */
  readonly field: string;
  /** Its line in the document. */
  readonly line: number;
  /** `index`: one in the memory of this node, for which the field had to wait. */
  readonly asked: 'leader' | 'database' | 'index';
  readonly reason: string;
  readonly count: number;
}

/** `totals`: a sum, an average, a minimum or a maximum of the whole list. */
export type Wanted = 'page' | 'count' | 'groups' | 'totals' | 'search';

/** Where entries came from. `loaded`: the cache lacked them, so the leader or the database sent them. */
export interface ListSource {
  readonly from: 'memory' | 'loaded' | 'database';
  /** The source in memory, or why memory could not answer. */
  readonly detail: string;
}

/** The reads of one field that want the same. It holds names of the schema, but no arguments, aliases or ids. */
export interface PlanOfList {
  /** As in `FieldMiss`. */
  readonly field: string;
  readonly line: number;
  readonly wanted: Wanted;
  /** How often the list was read: once for each row that has the field. */
  readonly times: number;
  /** The sources of its plan, in the order in which they were first tried. Absent: there was nothing to choose. */
  readonly tried?: readonly ('named' | 'all' | 'head' | 'query')[];
  /** One read may take several ways, and several sources. */
  readonly rules: readonly { readonly how: string; readonly times: number; readonly entries?: number }[];
  readonly sources: readonly (ListSource & { readonly times: number })[];
  /** The work of the indexes in memory, for all reads together. */
  readonly steps: number;
  /** How many of the reads have failed. Left out if none has. */
  readonly failures?: number;
}
