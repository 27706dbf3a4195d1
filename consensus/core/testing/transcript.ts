import { assert, impossible } from '../assert.ts';
import type { RaftOptions, Entry } from '../types.ts';
import { readClaim } from './claims.ts';
import { atRest, Commands, count } from './commands.ts';
import { checkLogMatching } from './safety-checker.ts';
import { matches, parsePattern } from './message.ts';
import { logOf, TestNetwork, type TestNetworkOptions } from './network.ts';

/**
 * Runs a transcript, a scenario in a readable file, against the real core. `core/transcripts/README.md` describes the
 * format. A line `= …` claims a state and can be rewritten. A line `! …` is a check that is never rewritten.
 */
export interface TranscriptResult {
  /** The file with every claim corrected. */
  readonly rewritten: string;
  /** Claims that do not hold, each with its line number. */
  readonly untrue: readonly string[];
  readonly claims: number;
}

export function runTranscript(text: string): TranscriptResult {
  const transcript = new Transcript();
  const rewritten = text.split('\n').map((line, position) => transcript.line(line, position + 1));
  transcript.end();
  return { rewritten: rewritten.join('\n'), untrue: transcript.untrue, claims: transcript.claims };
}

class Transcript {
  readonly untrue: string[] = [];
  claims = 0;
  #section: 'head' | 'set-up' | 'step' = 'head';
  #claimsInStep = 0;
  readonly #setUp = new SetUp();
  #network: TestNetwork | null = null;
  #commands: Commands | null = null;
  /** Number of messages that had been sent when the step began. */
  #sentBefore = 0;

  /** Executes one line, and returns the line as it should read. */
  line(line: string, number: number): string {
    if (line === 'set-up' || line.startsWith('step ')) this.#begin(line, number);
    else if (this.#section !== 'head' && line.startsWith('  ') && !line.startsWith('  #'))
      return this.#execute(line, number);
    else if (this.#section !== 'head' && line.trim() !== '' && !line.startsWith('  #'))
      impossible(`line ${number}: not part of a step: ${line}`);
    return line;
  }

  end(): void {
    if (this.#section === 'step' && this.#claimsInStep === 0) impossible('the last step has no claim');
    assert(this.claims > 0, 'a transcript needs at least one claim');
  }

  #begin(line: string, number: number): void {
    const isSetUp = line === 'set-up';
    if (isSetUp !== (this.#section === 'head')) impossible(`line ${number}: expected one set-up, followed by steps`);
    if (this.#section === 'step' && this.#claimsInStep === 0)
      impossible(`line ${number}: the step before it has no claim`);
    this.#section = isSetUp ? 'set-up' : 'step';
    this.#claimsInStep = 0;
    if (isSetUp) return;
    this.#network ??= new TestNetwork(this.#setUp.options());
    this.#commands ??= new Commands(this.#network);
    this.#sentBefore = this.#network.sent.length;
  }

  #execute(line: string, number: number): string {
    const words = line.trim().split(/\s+/);
    try {
      if (this.#section === 'set-up') this.#setUp.line(words);
      else if (words[0] === '=') return this.#claim(words.slice(1), number);
      else if (words[0] === '!') this.#check(words.slice(1));
      else this.#commands?.run(words);
      if (this.#network !== null) checkLogMatching(atRest(this.#network));
    } catch (error) {
      throw new Error(`line ${number}: ${line.trim()}`, { cause: error });
    }
    return line;
  }

  #claim(words: readonly string[], number: number): string {
    this.#count();
    const { claimed, actual } = readClaim(this.#require(), words);
    if (claimed !== actual) this.untrue.push(`line ${number}: claimed ${claimed}, got ${actual}`);
    return `  = ${actual}`;
  }

  /**
   * `no K …`, `exactly N K …`, `at-most N K …` and `at-least N K …` count the messages sent in this step. `same-log n1
   * n2` compares logs.
   */
  #check(words: readonly string[]): void {
    this.#count();
    const network = this.#require();
    const [quantity = '', ...rest] = words;
    if (quantity === 'same-log') {
      const logs = rest.map((name) =>
        JSON.stringify(network.node(name).core.entries(network.node(name).status.firstIndex, Infinity)),
      );
      assert(logs.length > 1 && logs.every((log) => log === logs[0]), 'their logs differ');
      return;
    }
    const bound = quantity === 'no' ? 0 : count(rest.shift() ?? '');
    const pattern = parsePattern(rest);
    const sent = network.sent.slice(this.#sentBefore).filter((message) => matches(pattern, message)).length;
    const isSo: Readonly<Record<string, boolean>> = {
      no: sent === 0,
      exactly: sent === bound,
      'at-most': sent <= bound,
      'at-least': sent >= bound,
    };
    assert(isSo[quantity] ?? impossible(`unknown check ${quantity}`), `${sent} were sent`);
  }

  #count(): void {
    this.claims++;
    this.#claimsInStep++;
  }

  #require(): TestNetwork {
    return this.#network ?? impossible('claims belong in a step');
  }
}

/** Reads the set-up: the nodes, the contents of their disks, and options. */
class SetUp {
  #voters: readonly string[] = [];
  #learners: readonly string[] = [];
  readonly #logs: Record<string, readonly Entry[]> = {};
  readonly #terms: Record<string, number> = {};
  #core: Partial<RaftOptions> = {};
  readonly #perNode: Record<string, Partial<RaftOptions>> = {};

  line([verb = '', ...words]: readonly string[]): void {
    const [name = '', ...rest] = words;
    if (verb === 'voters') this.#voters = words;
    else if (verb === 'learners') this.#learners = words;
    else if (verb === 'log') this.#logs[name] = logOf(...rest.flatMap(run));
    else if (verb === 'term') this.#terms[name] = count(rest[0] ?? '');
    else if (verb === 'option') this.#option(words);
    else impossible(`unknown line in the set-up: ${verb}`);
  }

  options(): TestNetworkOptions {
    return {
      voters: this.#voters,
      learners: this.#learners,
      logs: this.#logs,
      terms: this.#terms,
      core: this.#core,
      perNode: this.#perNode,
    };
  }

  /** `option preVote off n3` applies to one node, or to all without a name. */
  #option([key = '', value = '', name]: readonly string[]): void {
    const option = { [key]: value === 'on' || value === 'off' ? value === 'on' : count(value) };
    if (name === undefined) this.#core = { ...this.#core, ...option };
    else this.#perNode[name] = { ...this.#perNode[name], ...option };
  }
}

/** Terms of entries: `1x3` means three entries of term 1. */
function run(word: string): readonly number[] {
  const [term = '', times = '1'] = word.split('x');
  return Array<number>(count(times)).fill(count(term));
}
