import { spawn, type ChildProcess } from 'node:child_process';
import { extname, join } from 'node:path';
import { GraphError } from '#server/graph/errors.ts';
import type { Decoded, DecoderAnswer, DecoderTask } from './decoder-process.ts';
import { serialPool } from './pools.ts';

const program = join(import.meta.dirname, `decoder-process${extname(import.meta.filename)}`);
const taskMsMax = 60_000;
const idleMsMax = 30_000;
/** A process that fails is replaced at this age, since only a new one finds a package that was installed meanwhile. */
const failingMsMax = 10_000;
const onePixelGif = 'R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7';

/**
 * Decodes one picture at a time in a child process, which runs only while it is needed. In the process of the node, native code that crashes on a file would end
 * the node, and would occupy the threads that write the log.
 */
class Decoder {
  readonly #queue = serialPool();
  #child: ChildProcess | null = null;
  #startedMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #onAnswer: ((answer: DecoderAnswer) => void) | null = null;

  /** Clients take turns. Rejects with GraphError. */
  decode(client: string, task: DecoderTask): Promise<Decoded> {
    return this.#queue.run(client, async () => {
      const child = (this.#child ??= this.#start());
      this.#endAfter(child, taskMsMax);
      const answer = await new Promise<DecoderAnswer>((resolve) => {
        this.#onAnswer = resolve;
        if (child.connected) child.send(task);
      });
      this.#onAnswer = null;
      this.#endAfter(child, idleMsMax).unref();
      if (!('code' in answer)) return answer;
      if (answer.code === 'PICTURES_UNAVAILABLE' && performance.now() - this.#startedMs > failingMsMax) this.stop();
      throw new GraphError(answer.code, answer.message);
    });
  }

  /** Ends the process. The next task starts a new one. */
  stop(): void {
    if (this.#child !== null) this.#end(this.#child);
  }

  #start(): ChildProcess {
    this.#startedMs = performance.now();
    // It gets none of the node's secrets. It ends with the node, since then its channel closes.
    const child = spawn(process.execPath, [program], {
      // Under Yarn's Plug'n'Play, Node finds sharp only with these options.
      env: 'pnp' in process.versions ? { NODE_OPTIONS: process.env['NODE_OPTIONS'] } : {},
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      windowsHide: true,
    });
    child.on('message', (answer: DecoderAnswer) => {
      if (child === this.#child) this.#onAnswer?.(answer);
    });
    for (const event of ['error', 'exit']) child.on(event, () => this.#end(child));
    child.unref();
    child.channel?.unref();
    return child;
  }

  #endAfter(child: ChildProcess, ms: number): NodeJS.Timeout {
    clearTimeout(this.#timer);
    return (this.#timer = setTimeout(() => this.#end(child), ms));
  }

  #end(child: ChildProcess): void {
    if (child !== this.#child) return;
    this.#child = null;
    child.kill('SIGKILL');
    this.#onAnswer?.({ code: 'PICTURES_UNAVAILABLE', message: 'decoding the picture has failed or taken too long' });
  }
}

export const decoder = new Decoder();

/** Decodes a picture in a new process, so that waiting uploads do not count as a failure. Rejects with GraphError. */
export async function tryDecoder(): Promise<void> {
  const fresh = new Decoder();
  await fresh.decode('check', { input: Buffer.from(onePixelGif, 'base64'), size: 'tiny' }).finally(() => fresh.stop());
}
