import { noClient } from '#server/scheduling/fair-queue.ts';
import type { GraphQLResolveInfo, ResponsePath } from 'graphql';
import type { ClientRole } from '#server/config/config.ts';
import type { Computation, Declarations, PropertyDeclaration } from '#server/graph/declarations.ts';
import type { StoredSchema } from '#server/graph/stored-schema.ts';
import { GraphError } from '#server/graph/errors.ts';
import { isCreation, type Command, type Operation, type Session } from '#server/graph/evaluation/command.ts';
import type { Association, Properties } from '#server/graph/entity.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import type { Rule } from '#server/graph/rules/access-rules.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { toStoredNames, withoutUndeclared } from '#server/graph/schema-names.ts';
import type { MutationAnswer, MutationRequest, NodeService, ReadSession } from '#server/cluster/node-service.ts';
import type { Reservation } from '../memory/reservation.ts';
import type { Actor } from '../rules/actors.ts';
import { ExplainGraph } from '../rules/explain-graph.ts';
import { RecordingGraph } from '../rules/recording-graph.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import { VisibleChanges } from '../rules/visible-changes.ts';
import { OwnRights } from '../rules/own-rights.ts';
import { admitCaller } from '../rules/admit-caller.ts';
import type { AsyncFunctions } from '../context/async-functions.ts';
import type { CallReads } from '../context/call-reads.ts';
import type { Caller, CallerCheck } from '../context/caller.ts';
import type { EntryIds, IdsCache, IdsKey } from '../context/ids-cache.ts';
import type { ExplainedLists } from '../context/explain-lists.ts';
import { sessionsOf, type ModuleService, type SessionCheck } from '../context/module-services.ts';
import { readAtOneIndex } from '../context/read-at-one-index.ts';
import type { GraphReader, Reader } from '../context/reader.ts';
import type { RulesInForce } from '../context/rules-in-force.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { reuses, type Reuse } from '../context/reuse.ts';
import { isPlain } from '#server/graph/rules/restricted-list.ts';
import { withPropertyBytes } from '#server/graph/input-size.ts';

/** An outcome that must be the same in every run. */
export type Settled =
  | { readonly kind: 'done'; readonly value: unknown }
  | { readonly kind: 'failed'; readonly error: unknown };

/** What resolvers may need to know of a request. */
export interface RequestDetails {
  readonly client?: string;
  /** The memory of a request over the network. Without it, an answer is counted only while it is built. */
  readonly memory?: Reservation;
  readonly atLeast?: LogIndex;
  /** A function of the app has sent it, so its document is trusted. */
  readonly isOfFunction?: true;
  /** For a run of a live query: it collects what the functions of its async fields read. */
  readonly callReads?: CallReads | undefined;
  /** The client gets the data as objects, and may change them. */
  readonly ownsData?: true;
  /** The key of the client's IP address (`clientAt`), and the header `Origin` of its request. */
  readonly address?: string;
  readonly origin?: string | undefined;
  readonly role?: ClientRole;
  /** The token of a request over the network, and what checks it again after an async function. */
  readonly token?: string | undefined;
  readonly access?: CallerCheck;
  /** The subject of its token. Null: it has none. */
  readonly subject?: string | null;
  /** The client's session. Undefined if it has not signed in. */
  readonly session?: Session | undefined;
  /** The client, as the rules of the schema see it. Undefined: no rules bind the client. */
  readonly actor?: Actor | undefined;
  /** The owner of the client's idempotency keys. Without one, all such clients share their keys. */
  readonly owner?: string | null;
  /** The commit from which a subscription without the argument `fromCommit` begins. Null: the next one. */
  readonly fromCommit?: LogIndex | null;
  readonly requestId: string;
  /** The trace that the operation belongs to, in the format of W3C Trace Context. */
  readonly traceparent?: string | null;
  /** Aborted when the client no longer waits. */
  readonly signal: AbortSignal;
  /** Outcomes and random values that several executions of one operation share (`@defer`). Each execution adds to them. */
  readonly settled?: Map<string, Settled>;
  /** For jobs: it gets each mutation instead of the node, and may answer it itself or send it with `mutate`. */
  readonly aroundMutation?: (mutation: MutationRequest, mutate: NodeService['mutate']) => Promise<MutationAnswer>;
}

interface ContextOptions {
  readonly service: NodeService;
  readonly declarations: Declarations;
  /** Default: the rules of the declarations. */
  readonly rules?: RulesInForce;
  readonly moduleServices: readonly ModuleService[];
  readonly asyncFunctions?: AsyncFunctions | undefined;
  readonly reader: Reader;
  readonly session: ReadSession | null;
  readonly request: RequestDetails;
  readonly plans?: ExplainedLists | null;
  readonly idsCache?: IdsCache | undefined;
  /** See `AuthorizerOptions`. */
  readonly fieldNames?: ReadonlySet<string> | undefined;
  /** The idempotency key of a mutation whose input has none. Null: the node makes one. */
  readonly keyOf?: ((responseKey: string | number) => string) | null;
}

const anybody: Actor = { subject: null, cacheScope: '' };

/**
 * The context that all resolvers of one operation share, in all of its runs.
 *
 * An answer can be cached only if it depends on nothing but the graph. `declarations` never change, and the reader records what it reads.
 * Members that give access to anything else call `Reader.readsMore`, and the answer is then not cached.
 */
export class OperationContext {
  readonly declarations: Declarations;
  /** The graph as the client sees it. Only `readAs` and `followRules` change it. */
  reader: Reader | VisibleGraph;
  /** Collects the plans of lists, if the request asks for them. */
  readonly plans: ExplainedLists | null;
  readonly #options: ContextOptions;
  readonly #settled: Map<string, Settled>;
  /** The fields that were marked with `markPartial`. Null: none. */
  #partial: Set<string> | null = null;
  #latestCommit = 0 as LogIndex;
  #outdatedAtMs: number | undefined;
  #rights: OwnRights | undefined;
  /** The declarations with the rules that are in force. */
  #inForce: Declarations;
  /** As whom the client reads. Undefined: as an operator. */
  #actor: Actor | undefined;

  constructor(options: ContextOptions) {
    const { declarations, rules, request } = options;
    const { actor, role = 'operate', settled = new Map() } = request;
    this.#options = options;
    this.declarations = declarations;
    this.plans = options.plans ?? null;
    this.#inForce = rules?.now() ?? declarations;
    // Former rules apply even if the schema has none any more.
    this.#actor = actor ?? (role === 'operate' || declarations.rules !== undefined ? undefined : anybody);
    this.reader = this.#seenBy(this.#actor);
    this.#settled = settled;
  }

  /** Whether the rules are still those with which the present run began. */
  get hasPresentRules(): boolean {
    return this.#inForce === (this.#options.rules?.now() ?? this.declarations);
  }

  /** The declarations with the rules by which the present run decides. */
  get inForce(): Declarations {
    return this.#inForce;
  }

  /** Call it before each run, which may read at a later index than the one before. */
  followRules(): void {
    if (this.hasPresentRules) return;
    this.#inForce = this.#options.rules?.now() ?? this.declarations;
    this.reader = this.#seenBy(this.#actor);
  }

  #seenBy(actor: Actor | undefined): Reader | VisibleGraph {
    const { reader, service, fieldNames } = this.#options;
    if (actor === undefined || !rightsOf(this.#inForce).hidesAny) return reader;
    const options = { actor, reader, declarations: this.#inForce, history: service, fieldNames };
    return this.plans === null ? new RecordingGraph(options) : new ExplainGraph(options, this.plans);
  }

  /** From now on, the operation reads what this person may read: its client has signed in as them. */
  readAs(person: Pick<Actor, 'person' | 'subject'>): void {
    this.#actor = { ...person, cacheScope: '' };
    this.reader = this.#seenBy(this.#actor);
  }

  /** The whole graph, whatever the client may read. Nothing from it may be shown, except the long text or picture of a visible property. */
  get unfiltered(): Reader {
    return this.#options.reader;
  }

  /** The parts of that reader which tell nothing of the graph. */
  get run(): Pick<Reader, 'memory' | 'prepared'> {
    return this.#options.reader;
  }

  /** See `IdsCache`. */
  sharedIds(key: IdsKey, read: () => EntryIds): EntryIds {
    return this.#options.idsCache?.idsOf(key, read) ?? read();
  }

  /** Whether a rule for reading at an entity gives the client its right. */
  allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    return !(this.reader instanceof VisibleGraph) || this.reader.allows(this.#options.rules?.of(rule) ?? rule, id);
  }

  /** The conditions of the client, as they must be decided on the whole graph. */
  asSeen(where: Conditions): MaybePromise<Conditions> {
    return this.reader instanceof VisibleGraph ? this.reader.asSeen(where) : where;
  }

  /** Returns those of a list's edges that the client may read. */
  visibleAmong(from: EntityId, type: string, edges: readonly Association[]): MaybePromise<readonly Association[]> {
    return this.reader instanceof VisibleGraph ? this.reader.among(from, type, edges) : edges;
  }

  /** The same for their ends. */
  visibleEndsAmong(from: EntityId, type: string, ids: readonly EntityId[]): MaybePromise<readonly EntityId[]> {
    return this.reader instanceof VisibleGraph ? this.reader.endsAmong(from, type, ids) : ids;
  }

  /** Whether rules must be decided for each entry of a list. */
  checksEntries(from: EntityId, type: string): MaybePromise<boolean> {
    if (!(this.reader instanceof VisibleGraph)) return false;
    return andThen(this.reader.restrictionOfEdges(from, type), (left) => left !== null && !isPlain(left));
  }

  /** The edge of a single association. If that has been a list, an older edge does not take the place of a hidden one. */
  onlyEdge(from: EntityId, type: string, reader: GraphReader = this.reader): MaybePromise<Association | null> {
    if (reader instanceof VisibleGraph) return reader.newestEdge(from, type);
    if (!this.wasList(type)) return andThen(reader.list(from, type, 1), ({ edges }) => edges[0] ?? null);
    return andThen(this.unfiltered.list(from, type, 1), ({ edges: [newest] }) =>
      newest === undefined ? null : reader.association(from, type, newest.to),
    );
  }

  /** The end of the newest edge of a list, if the client may read that edge. */
  newest(from: EntityId, type: string): MaybePromise<EntityId | null> {
    const { reader } = this;
    return reader instanceof VisibleGraph ? reader.newest(from, type) : reader.newest(from, type, 'to');
  }

  /** Spares entities their own check of the rules. They must be visible ends of such associations. */
  noteVisibleEnds(ids: readonly EntityId[], type: string): void {
    if (this.reader instanceof VisibleGraph) this.reader.noteReadable(ids, rightsOf(this.#inForce).listOf(type).toType);
  }

  /** Whether the client may read every entity. */
  get seesAll(): boolean {
    return this.reader === this.#options.reader;
  }

  /** Whether undeclared properties are hidden from the client. They may be even if `seesAll` is true. */
  get hidesUndeclared(): boolean {
    return this.#actor !== undefined && this.declarations.rules?.isStrict === true;
  }

  /** The stored properties of a visible entity or association that the client may get as JSON. */
  readable(properties: Properties, declared: ReadonlyMap<string, PropertyDeclaration> | undefined): Properties {
    return this.hidesUndeclared ? withoutUndeclared(properties, declared) : properties;
  }

  /** Whether rules bind the client. What a node says about its work depends on hidden data, so it is not for such clients. */
  get isRestricted(): boolean {
    return this.#options.request.actor !== undefined;
  }

  get isOperator(): boolean {
    return !this.isRestricted && (this.#options.request.role ?? 'operate') === 'operate';
  }

  get #outsideGraph(): ContextOptions {
    this.#options.reader.readsMore();
    return this.#options;
  }

  /** For the call of a function. Its answer is never cached, but keeps its dependencies, since `callReads` adds the rest. */
  get #forCall(): ContextOptions {
    this.#options.reader.limitReuse(reuses.outsideGraph);
    return this.#options;
  }

  get service(): NodeService {
    return this.#outsideGraph.service;
  }

  /** What a module keeps in this gateway, by its class. Null: the module has opened none. */
  moduleService<Service extends ModuleService>(kind: abstract new (...args: never[]) => Service): Service | null {
    return this.#outsideGraph.moduleServices.find((each): each is Service => each instanceof kind) ?? null;
  }

  get asyncFunctions(): AsyncFunctions {
    const { asyncFunctions } = this.#forCall;
    if (asyncFunctions === undefined) throw new GraphError('FUNCTION_FAILED', 'this node runs no functions');
    return asyncFunctions;
  }

  /** See `RequestDetails`. */
  get isOfFunction(): boolean {
    return this.#forCall.request.isOfFunction === true;
  }

  /** The client as the caller of an async field, such as `Query.weather`. Rejects if it may not call it. */
  admitCaller(field: string): Promise<Caller> {
    const options = this.#forCall;
    const {
      actor,
      address = '',
      client = '',
      owner = null,
      requestId,
      role = null,
      session,
      subject = null,
    } = options.request;
    const atLeast = Math.max(
      options.request.atLeast ?? 0,
      options.session?.index() ?? 0,
      this.#latestCommit,
    ) as LogIndex;
    const sent = options.request.access === undefined ? null : { token: options.request.token };
    const caller = { actor, address, atLeast, client, owner, requestId, role, sent, session, subject };
    const liveRun = options.request.callReads?.run;
    return admitCaller({ ...options, sessions: sessionsOf(options.moduleServices) }, { ...caller, liveRun }, field);
  }

  /**
   * Lets all further look-ups fail if the caller has lost its rights during a call. The function's own values still
   * arrive, since it may have ended the session itself.
   */
  async checkCallerAgain(caller: Caller): Promise<void> {
    const { reader, request } = this.#options;
    const refusal = await request.access?.refusalOf(caller);
    if (refusal) reader.fail(refusal);
  }

  /** Checks the sessions of accounts. Null if nobody signs in here. */
  get sessions(): SessionCheck | null {
    return sessionsOf(this.#outsideGraph.moduleServices);
  }

  /** The type of an entity that was removed after this commit. Undefined: it was not, or the node no longer holds these entries. */
  typeOfRemoved(id: EntityId, after: LogIndex): EntityType | undefined {
    const effects = this.#options.session?.effectsAfter({ kind: 'entity', id }, after);
    return effects?.find((effect) => effect.kind === 'entity-removed')?.type;
  }

  get request(): RequestDetails {
    return this.#outsideGraph.request;
  }

  /** Who has sent the operation. That stays the same for a live query, which so needs no polling. */
  get client(): Omit<Actor, 'cacheScope'> {
    const { session, subject = null } = this.#options.request;
    this.#options.reader.limitReuse(reuses.ofCaller);
    return this.#actor ?? { subject, ...(session && { person: session.person }) };
  }

  /** Who may get the answer of the last run from the cache. */
  get reuse(): Reuse {
    return this.hasPresentRules ? this.#options.reader.reuse : reuses.formerRules;
  }

  /** The time at which the present period of this length ends. The answer is outdated then. */
  endOfPeriod(periodMs: number): number {
    const endMs = (Math.floor(Date.now() / periodMs) + 1) * periodMs;
    this.outdateAt(endMs);
    return endMs;
  }

  /** At this time, the answer leaves the cache, and a live query is answered again. */
  outdateAt(timeMs: number | undefined): void {
    if (timeMs !== undefined) this.#outdatedAtMs = Math.min(timeMs, this.#outdatedAtMs ?? timeMs);
  }

  /** When the answer becomes outdated. Undefined if the answer does not depend on the time. */
  get outdatedAtMs(): number | undefined {
    return this.#outdatedAtMs;
  }

  get owner(): string | null {
    return keyOwnerOf(this.#outsideGraph.request);
  }

  get fromCommit(): LogIndex | null {
    return this.#outsideGraph.request.fromCommit ?? null;
  }

  get signal(): AbortSignal {
    return this.#outsideGraph.request.signal;
  }

  /**
   * Whether every association of the type has its inverse. This may only decide how something is found: an answer that depends on it would
   * change without a commit.
   */
  isPaired(type: string): boolean {
    return this.#options.service.isPaired(type);
  }

  /** `isPaired` and `isComputed` for what outlives the operation. Their results change only with `storedSchema`. */
  get schemaState(): Pick<NodeService, 'isPaired' | 'isComputed'> {
    return this.#options.service;
  }

  /** The schema that the graph has stored. Null if this node has not read the record yet. */
  storedSchema(): StoredSchema | null {
    return this.#options.service.storedSchema();
  }

  /** Whether a single association has been a list. The same caution applies. */
  wasList(type: string): boolean {
    return this.#options.service.wasList(type);
  }

  /** Whether every entity has its value of a computed property. Until then reading it fails, and answers with errors are not cached. */
  isComputed(computation: Computation): boolean {
    return this.#options.service.isComputed(computation);
  }

  /** Calls `act` only once per operation, however often the operation is run: for a mutation, or a request to another node. */
  once<Value>(info: Pick<GraphQLResolveInfo, 'path'>, act: () => Promise<Value>): MaybePromise<Value> {
    this.#options.reader.readsMore();
    return this.callOnce(info, act);
  }

  /** The same for the call of an async function, which a live query can follow. */
  callOnce<Value>(info: Pick<GraphQLResolveInfo, 'path'>, act: () => Promise<Value>): MaybePromise<Value> {
    this.#options.reader.limitReuse(reuses.outsideGraph);
    const path = pathText(info.path);
    const settled = this.#settled.get(path);
    if (settled?.kind === 'failed') throw settled.error;
    // The same path is the same field of the same document, so the value is of the same type.
    if (settled !== undefined) return settled.value as Value;
    return act().then(
      (value) => {
        this.#settled.set(path, { kind: 'done', value });
        return value;
      },
      (error: unknown) => {
        this.#settled.set(path, { kind: 'failed', error });
        throw error;
      },
    );
  }

  /** Creates a value that must be the same in every run of the operation, such as a random number. */
  remember<Value>(info: Pick<GraphQLResolveInfo, 'path'>, make: () => Value): Value {
    this.#options.reader.readsMore();
    const path = pathText(info.path);
    const settled = this.#settled.get(path);
    if (settled?.kind === 'done') return settled.value as Value;
    const value = make();
    this.#settled.set(path, { kind: 'done', value });
    return value;
  }

  /** What the client may do. Clients with the same answers otherwise may have other rights. */
  get rights(): OwnRights {
    const { reader, service } = this.#options;
    reader.limitReuse(reuses.ofCaller);
    return (this.#rights ??= new OwnRights({ reader, declarations: this.#inForce, history: service }, this.#actor));
  }

  /** Decides which changes the client receives; null: all of them. */
  visibleChanges(): VisibleChanges | null {
    this.followRules();
    const actor = this.#actor;
    return this.seesAll || actor === undefined
      ? null
      : new VisibleChanges(this.service, this.#inForce, actor, this.clientName);
  }

  /** Marks a field whose list may be incomplete, since finding all items would take too long. */
  markPartial(field: string): void {
    (this.#partial ??= new Set()).add(field);
    this.#options.reader.limitReuse(reuses.cut);
  }

  get partial(): readonly string[] {
    return this.#partial === null ? [] : [...this.#partial];
  }

  /** See `RequestDetails`. */
  get ownsData(): boolean {
    return this.#options.request.ownsData === true;
  }

  /** The name under which the node shares its time among clients. No answer depends on it. */
  get clientName(): string {
    return this.#options.request.client ?? noClient;
  }

  /** The latest commit of the operation's own mutations; 0 before any. */
  get latestCommit(): LogIndex {
    return this.#latestCommit;
  }

  /** Reads, apart from the operation's own runs, a graph that includes every mutation acknowledged so far. `index`: the one at which all of it was true. */
  async readLatest<Value>(
    read: (context: OperationContext) => MaybePromise<Value>,
  ): Promise<{ readonly value: Value; readonly index: LogIndex }> {
    const options = this.#outsideGraph;
    const { service } = options;
    const session = await service.openRead({
      consistency: 'LINEARIZABLE',
      atLeast: this.#latestCommit,
      client: this.clientName,
      memory: options.reader.memory,
    });
    const value = await readAtOneIndex(session, (reader) =>
      read(new OperationContext({ ...options, reader, session })),
    );
    return { value, index: session.index() };
  }

  /** The key of a mutation: that of its input, or else that of the request. Null: the node makes one. */
  idempotencyKeyOf({ path }: Pick<GraphQLResolveInfo, 'path'>, given: string | null | undefined): string | null {
    return given ?? this.#options.keyOf?.(path.key) ?? null;
  }

  /**
   * Sends the command of a mutation. All that the operation reads afterwards includes its commit. `idempotencyKey`: that of its input. The actor of
   * the command, if it has one, replaces the client.
   */
  async mutate(
    { path }: Pick<GraphQLResolveInfo, 'path'>,
    command: Command,
    idempotencyKey: string | null | undefined,
  ): Promise<MutationAnswer> {
    const { reader, request, service } = this.#options;
    const reserving =
      command.operations.length > 1 && reader.memory?.reserveCommand(command.operations.reduce(withPropertyBytes, 0));
    if (reserving) await reserving;
    const { actor, requestId, traceparent = null } = request;
    const subject = command.actor === undefined ? actor?.subject : command.actor;
    const signedIn = command.actor === undefined && request.session !== undefined && { session: request.session };
    const mutation: MutationRequest = {
      command: {
        ...storedCommand(command, this.declarations),
        ...(subject !== undefined && { actor: subject }),
        ...signedIn,
      },
      idempotencyKey: this.idempotencyKeyOf({ path }, idempotencyKey),
      client: keyOwnerOf(request),
      sender: request.client,
      requestId,
      traceparent,
    };
    const answer = await (request.aroundMutation?.(mutation, (sent) => service.mutate(sent)) ??
      service.mutate(mutation));
    // Usually the commit is applied already, and there is nothing to wait for.
    const including = this.include(answer.deletedAt ?? answer.commit.index);
    if (including !== undefined) await including;
    return answer;
  }

  /** All that the operation reads from now on includes this commit, and gets the whole time of a read. */
  include(index: LogIndex): Promise<void> | undefined {
    const { session, reader } = this.#options;
    this.#latestCommit = Math.max(this.#latestCommit, index) as LogIndex;
    return session?.advance(index)?.catch((error: unknown) => {
      // The client still learns of the commit, and only look-ups fail.
      if (!(error instanceof GraphError)) throw error;
      reader.fail(error);
    });
  }
}

/** The owner of a request's idempotency keys. A key without one belongs to all clients, so visitors need one too. */
function keyOwnerOf({ actor, owner }: RequestDetails): string | null {
  return owner ?? (actor === undefined ? null : 'visitors');
}

function pathText(path: ResponsePath): string {
  return path.prev === undefined ? String(path.key) : `${pathText(path.prev)}.${path.key}`;
}

/** The command with the stored names of its properties. Clients send the names in the schema. */
export function storedCommand({ operations, ...rest }: Command, declarations: Declarations): Command {
  const stored = operations.map((operation): Operation => {
    if (!('properties' in operation)) return operation;
    const properties = toStoredNames(operation.properties, declaredFor(operation, operations, declarations));
    return properties === operation.properties ? operation : { ...operation, properties };
  });
  return { ...rest, operations: stored };
}

function declaredFor(
  operation: Extract<Operation, { readonly properties: unknown }>,
  operations: readonly Operation[],
  { entities, associations }: Declarations,
): ReadonlyMap<string, PropertyDeclaration> | undefined {
  if (isCreation(operation)) return entities.get(operation.type)?.properties;
  if (operation.kind !== 'update-entity') return associations.get(operation.type)?.properties?.properties;
  const { id, expectedType } = operation;
  const created = typeof id === 'number' ? undefined : operations[id.created];
  return entities.get(isCreation(created) ? created.type : (expectedType ?? ''))?.properties;
}
