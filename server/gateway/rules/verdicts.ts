/**
 * Finds the people who get the same answer to a query. An answer follows from the graph and from the verdicts of the authorizer, such as "this rule
 * allows entity 7". So it is also the answer of everybody else for whom the same verdicts hold.
 *
 * Verdicts have dependencies of their own, which change less often than those of the answer: a vote changes a post, but not who may read it.
 */
import { hash, randomUUID } from 'node:crypto';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { dependencyOnKey, type Dependency } from '#server/graph/dependencies.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { denialsOf, isOpen, type Rule } from '#server/graph/rules/access-rules.ts';
import type { Place } from '#server/graph/rules/restricted-list.ts';
import type { RuleConditions } from '#server/graph/rules/rule-conditions.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { PublicEntities } from './public-entities.ts';
import { ReadAuthorizer, type Authorizer, type AuthorizerOptions } from './read-authorizer.ts';
import type { RuleReader } from './scanned-reader.ts';

/** All verdicts of one run. They hold for its client until an entry touches one of their dependencies. */
export interface Verdicts {
  /** Equal for the same verdicts under the same rules, in whatever order they were given. */
  readonly digest: string;
  readonly dependencies: ReadonlySet<Dependency>;
}

/** Gets a function that returns the verdicts of an operation's last run. Null: its answer is only for its client. */
export type OnVerdicts = (ofLastRun: () => Verdicts | null) => void;

/** The most verdicts and dependencies that are recorded in a run. Few people would agree on more. */
const recordedMax = 4_096;

const nameOfRules = oncePer((_declarations: Declarations) => randomUUID());
/** Some rules are made anew in each run, so their content names them. */
const nameOf = oncePer((value: object) => hash('sha256', JSON.stringify(value), 'base64url').slice(0, 22));

class RunRecord {
  readonly verdicts = new Set<string>();
  readonly dependencies = new Set<Dependency>();
  /** The questions that have failed, or are not answered yet. */
  unanswered = 0;
  /** The run may have learned more about the client than the verdicts say. */
  isPersonal = false;

  get isUsable(): boolean {
    return !this.isPersonal && this.verdicts.size + this.dependencies.size <= recordedMax;
  }
}

/** Each method must either record its verdict with all arguments, or mark the run as personal. */
export class RecordingAuthorizer implements Authorizer {
  readonly #reader: RuleReader;
  readonly #authorizer: Authorizer;
  readonly #public: PublicEntities;
  #record = new RunRecord();
  #run = -1;

  constructor(options: AuthorizerOptions, onVerdicts: OnVerdicts) {
    this.#reader = options.reader;
    this.#public = new PublicEntities(options);
    this.#authorizer = new ReadAuthorizer({ ...options, reader: new NotingReader(options.reader, () => this.#ofRun) });
    onVerdicts(() => {
      const { verdicts, dependencies, unanswered, isUsable } = this.#ofRun;
      if (!isUsable || unanswered > 0) return null;
      const text = `${nameOfRules(options.declarations)}\n${[...verdicts].sort().join('\n')}`;
      return { digest: hash('sha256', text, 'base64url'), dependencies };
    });
  }

  allows(rule: Rule, at: Place): MaybePromise<boolean> {
    if (isOpen(rule)) return true;
    const decide = () => this.#recorded(`${at} ${nameOf(rule)}`, () => this.#authorizer.allows(rule, at));
    return typeof at === 'number' ? andThen(this.#allowsAsPublic(rule, at), (yes) => yes || decide()) : decide();
  }

  /** All public entities have one verdict. So the verdicts stay the same when such an entity enters the page. */
  #allowsAsPublic(rule: Rule, id: EntityId): MaybePromise<boolean> {
    if (!this.#ofRun.isUsable || !this.#public.mayHaveSome(rule)) return false;
    return andThen(this.#public.has(rule, id), (isPublic) => isPublic && this.allows(denialsOf(rule), 'everywhere'));
  }

  /** People with different sets may still see the same page, so each entity gets its verdict. */
  excludedBy(): null {
    return null;
  }

  namedBy(rule: Rule): MaybePromise<readonly EntityId[] | null> {
    return rule.grants && this.#recorded(`namedBy ${nameOf(rule)}`, () => this.#authorizer.namedBy(rule));
  }

  asSeen(where: Conditions): MaybePromise<Conditions> {
    return this.#recorded(`asSeen ${nameOf(where)}`, () => this.#authorizer.asSeen(where));
  }

  inForce(stated: Rule): MaybePromise<Rule> {
    return this.#personal.inForce(stated);
  }

  conditions(): MaybePromise<RuleConditions> {
    return this.#personal.conditions();
  }

  subject(): MaybePromise<EntityId | null> {
    return this.#personal.subject();
  }

  get #personal(): Authorizer {
    this.#ofRun.isPersonal = true;
    return this.#authorizer;
  }

  #recorded<Verdict>(question: string, ask: () => MaybePromise<Verdict>): MaybePromise<Verdict> {
    const record = this.#ofRun;
    if (!record.isUsable) return ask();
    record.unanswered += 1;
    return andThen(ask(), (verdict) => {
      record.unanswered -= 1;
      record.verdicts.add(
        `${question} ${typeof verdict === 'object' && verdict !== null ? nameOf(verdict) : String(verdict)}`,
      );
      return verdict;
    });
  }

  get #ofRun(): RunRecord {
    if (this.#run !== this.#reader.run) this.#record = new RunRecord();
    this.#run = this.#reader.run;
    return this.#record;
  }
}

/** Notes the dependencies of what the authorizer reads. */
class NotingReader implements RuleReader {
  readonly #reader: RuleReader;
  readonly #record: () => RunRecord;

  constructor(reader: RuleReader, record: () => RunRecord) {
    this.#reader = reader;
    this.#record = record;
  }

  get run(): number {
    return this.#reader.run;
  }

  get work(): RuleReader['work'] {
    return this.#reader.work;
  }

  readonly dropPart: RuleReader['dropPart'] = () => this.#reader.dropPart();
  readonly holdsAll: RuleReader['holdsAll'] = (type) => this.#reader.holdsAll(type);
  readonly charge: RuleReader['charge'] = (lookups) => this.#reader.charge(lookups);
  readonly entity: RuleReader['entity'] = (id) => this.#noted({ kind: 'entity', id }).entity(id);
  readonly unique: RuleReader['unique'] = (type, key) => this.#noted({ kind: 'unique', type, key }).unique(type, key);
  readonly association: RuleReader['association'] = (from, type, to) =>
    this.#noted({ kind: 'association', from, type, to }).association(from, type, to);
  readonly list: RuleReader['list'] = (from, type, length) =>
    this.#noted({ kind: 'list', from, type, length }).list(from, type, length);

  /** Such a verdict would depend on whole types, and seldom outlast a commit. */
  readonly query: RuleReader['query'] = (query) => {
    this.#record().isPersonal = true;
    return this.#reader.query(query);
  };

  #noted(key: CacheKey): RuleReader {
    const record = this.#record();
    if (record.isUsable) record.dependencies.add(dependencyOnKey(key));
    return this.#reader;
  }
}
