import { spawn, type ChildProcess } from 'node:child_process';
import { extname, join } from 'node:path';
import { GraphError } from '#server/graph/errors.ts';
import type { Decoded, DecoderAnswer, DecoderTask } from './decoder-process.ts';
import { WorkQueue } from './store/work-queue.ts';

const program = join(import.meta.dirname, `decoder-process${extname(import.meta.filename)}`);
const taskMsMax = 60_000;
const idleMsMax = 30_000;

/**
 * Decodes one picture at a time in a child process, which runs only while it is needed. In the process of the node, native code that crashes on a file would end
 * the node, and would occupy the threads that write the log.
 */
class Decoder {
  readonly #queue = new WorkQueue();
  #child: ChildProcess | null = null;
  #timer: NodeJS.Timeout | undefined;
  #onAnswer: ((answer: DecoderAnswer) => void) | null = null;

  /** Rejects with GraphError. */
  decode(task: DecoderTask): Promise<Decoded> {
    return this.#queue.run(async () => {
      const child = (this.#child ??= this.#start());
      this.#endAfter(child, taskMsMax);
      const answer = await new Promise<DecoderAnswer>((resolve) => {
        this.#onAnswer = resolve;
        if (child.connected) child.send(task);
      });
      this.#onAnswer = null;
      this.#endAfter(child, idleMsMax).unref();
      if ('code' in answer) throw new GraphError(answer.code, answer.message);
      return answer;
    });
  }

  #start(): ChildProcess {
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
