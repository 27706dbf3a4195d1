/**
 * Answers the likely reads of a function before it makes them, which saves a switch of threads for each. A function mostly reads the same as in
 * its last run, about other entities. So each request is remembered with the sources of its arguments, such as "the second entity of the third
 * answer". The thread uses such an answer only for exactly that request, so a wrong guess changes nothing.
 */
import { requestText } from './messages.ts';
import type { AnswerValue, EarlyAnswer, FunctionCall, GraphRequest, RequestWithRights } from './messages.ts';

/** How many requests of a run are remembered, and how many texts of each answer or call. */
const stepsMax = 64;
const textsMax = 32;
/** What one run may spend on guesses. They count as the time of the function. */
const guessMsMax = 5;
const guessCharactersMax = 100_000;

/** Where a function has got an id or a key from. `row` 0 is the call, and each answer is a further one. */
interface Source {
  readonly row: number;
  readonly position: number;
}

/** A read of an earlier run. `sources`: for each argument, all that have fitted so far. Null: a request that cannot be guessed. */
export type Step = (RequestWithRights & { readonly sources: readonly (readonly Source[])[] }) | null;

/** For one run. */
export class ReadAhead {
  readonly #steps: Step[];
  readonly #tryRead: (read: RequestWithRights) => AnswerValue | undefined;
  /** The ids and keys that the function has got. The last `#guessed` rows are of guesses. */
  readonly #rows: (readonly string[])[];
  #guessed = 0;
  /** The last answer is the page of a list that goes on. The leader holds the rest of only one list. */
  #isWithinList = false;
  #spentMs = 0;
  #characters = 0;

  /** `steps`: the same array for all runs of the function, which update it. `tryRead` returns undefined if it has no answer. */
  constructor(steps: Step[], call: FunctionCall, tryRead: (read: RequestWithRights) => AnswerValue | undefined) {
    this.#steps = steps;
    this.#tryRead = tryRead;
    const given = call.kind === 'call' ? call.input : call.changes.map(({ now, before }) => (now ?? before)?.id);
    this.#rows = [withTextsOf(given, [call.me?.id ?? ''])];
  }

  /** Answers the reads that are likely to come next, up to the next change. */
  guess(): readonly EarlyAnswer[] {
    const answers: EarlyAnswer[] = [];
    for (let read = this.#nextRead(); read !== null; read = this.#nextRead()) {
      const beganMs = performance.now();
      const value = this.#tryRead(read);
      const json = JSON.stringify(value ?? null);
      this.#characters += json.length;
      this.#spentMs += performance.now() - beganMs;
      // Only a run that really makes this read brings it back.
      if (this.#isSpent) this.#steps[this.#rows.length - 1] = null;
      if (value === undefined) break;
      answers.push([requestText(read), json]);
      this.#rows.push(idsIn(value));
      this.#isWithinList = hasNextPage(value);
    }
    this.#guessed = answers.length;
    return answers;
  }

  /** Notes a request that was not guessed. `used`: how many of the last guesses came before it. */
  learn({ request, isOperator }: RequestWithRights, value: AnswerValue, used: number): void {
    this.#rows.length -= this.#guessed - Math.min(used, this.#guessed);
    this.#guessed = 0;
    this.#isWithinList = hasNextPage(value);
    const at = this.#rows.length - 1;
    if (at === stepsMax) return;
    const sources = argumentsOf(request)?.map((text, nth) => this.#sourcesOf(text, this.#steps[at]?.sources[nth]));
    this.#steps[at] = sources === undefined ? null : { request, isOperator, sources };
    this.#rows.push(idsIn(value));
  }

  get #isSpent(): boolean {
    return this.#spentMs > guessMsMax || this.#characters > guessCharactersMax;
  }

  #nextRead(): RequestWithRights | null {
    const step = this.#steps[this.#rows.length - 1];
    if (!step || this.#isSpent || this.#isWithinList) return null;
    const texts = step.sources.map(([source]) => source && this.#textAt(source));
    if (!texts.every((text) => text !== undefined)) return null;
    return { request: withArguments(step.request, texts), isOperator: step.isOperator };
  }

  /** An id can have several sources, as if the caller is also the first member of a list. Later runs show which one counts. */
  #sourcesOf(text: string, earlier: readonly Source[] = []): readonly Source[] {
    const sources = earlier.filter((source) => this.#textAt(source) === text);
    if (sources.length > 0) return sources;
    this.#rows.forEach((texts, row) =>
      texts.forEach((each, position) => {
        if (each === text) sources.push({ row, position });
      }),
    );
    return sources;
  }

  #textAt({ row, position }: Source): string | undefined {
    return this.#rows[row]?.[position];
  }
}

/** The ids and keys in a request. Null: its answer changes the draft, counts towards a limit or is a later page of a list, or its arguments are JSON. */
function argumentsOf(request: GraphRequest): readonly string[] | null {
  if ('given' in request) return null;
  switch (request.kind) {
    case 'entity':
    case 'count':
      return [request.id];
    case 'ends':
      return request.offset === 0 ? [request.id] : null;
    case 'edge':
      return [request.id, request.to];
    case 'unique':
      return [request.value];
    case 'right':
      return typeof request.person === 'string' ? [request.id, request.person] : [request.id];
    case 'combination':
    case 'trial':
    case 'computed':
    case 'text':
    case 'job':
    case 'mutate':
      return null;
  }
}

function withArguments(request: GraphRequest, [first = '', to = '']: readonly string[]): GraphRequest {
  if (request.kind === 'unique') return { ...request, value: first };
  if (request.kind === 'edge') return { ...request, id: first, to };
  if (request.kind === 'right' && typeof request.person === 'string') return { ...request, id: first, person: to };
  return 'id' in request ? { ...request, id: first } : request;
}

/** Adds the first texts of an input, down to those in a list of objects in an object. */
function withTextsOf(value: unknown, texts: string[], depth = 4): string[] {
  if (typeof value === 'string') texts.push(value);
  else if (typeof value === 'object' && value !== null && depth > 0)
    for (const member of Object.values(value).slice(0, textsMax))
      if (texts.length < textsMax) withTextsOf(member, texts, depth - 1);
  return texts;
}

function hasNextPage(value: AnswerValue): boolean {
  return typeof value === 'object' && value !== null && 'next' in value && value['next'] !== null;
}

/** The ids of the entities in an answer. */
function idsIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  if ('entities' in value && Array.isArray(value.entities)) return value.entities.slice(0, textsMax).flatMap(idsIn);
  return 'id' in value && typeof value.id === 'string' ? [value.id] : [];
}
