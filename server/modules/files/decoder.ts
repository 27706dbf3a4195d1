import { spawn, type ChildProcess } from 'node:child_process';
import { extname, join } from 'node:path';
import type { BirpcReturn } from 'birpc';
import { callsOver } from '#server/scheduling/process-calls.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decoderBytesFor, lackOfMemory, outOfMemorySignal } from './decoder-limits.ts';
import type { Decoded, DecoderCalls, DecoderTask } from './decoder-process.ts';
import { serialPool } from './pools.ts';

const program = join(import.meta.dirname, `decoder-process${extname(import.meta.filename)}`);
const taskMsMax = 60_000;
const idleMsMax = 30_000;
/** A process that fails is replaced at this age, since only a new one finds a package that was installed meanwhile. */
const failingMsMax = 10_000;
/** With these, glibc returns the memory of one picture before the next one needs it. */
const allocator = { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '131072' };
const onePixelGif = 'R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7';
const failed = { code: 'PICTURES_UNAVAILABLE', message: 'decoding the picture has failed or taken too long' } as const;

interface Started {
  readonly child: ChildProcess;
  readonly calls: BirpcReturn<DecoderCalls, object>;
  readonly atMs: number;
}

/**
 * Decodes one picture at a time in a child process, which runs only while it is needed. In the process of the node, native code that crashes on a file would end
 * the node, and would occupy the threads that write the log.
 */
class Decoder {
  readonly #queue = serialPool();
  #started: Started | null = null;
  #timer: NodeJS.Timeout | undefined;

  /** Clients take turns. Rejects with GraphError. */
  decode(client: string, task: DecoderTask): Promise<Decoded> {
    return this.#queue.run(client, async () => {
      const started = (this.#started ??= this.#start());
      this.#endAfter(started, taskMsMax);
      const { answer, isSwollen } = await started.calls.decode(task).catch(() => ({
        answer: started.child.signalCode === outOfMemorySignal ? lackOfMemory('this picture', task.bytesMax) : failed,
        isSwollen: false,
      }));
      this.#endAfter(started, idleMsMax).unref();
      if (isSwollen) this.stop();
      if (!('code' in answer)) return answer;
      if (answer.code === 'PICTURES_UNAVAILABLE' && performance.now() - started.atMs > failingMsMax) this.stop();
      throw new GraphError(answer.code, answer.message);
    });
  }

  /** Ends the process. The next task starts a new one. */
  stop(): void {
    if (this.#started !== null) this.#end(this.#started);
  }

  #start(): Started {
    // It gets none of the node's secrets. It ends with the node, since then its channel closes.
    const child = spawn(process.execPath, [program], {
      // Under Yarn's Plug'n'Play, Node finds sharp only with these options.
      env: { ...allocator, ...('pnp' in process.versions && { NODE_OPTIONS: process.env['NODE_OPTIONS'] }) },
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      windowsHide: true,
    });
    const started = { child, calls: callsOver<DecoderCalls>(child, {}), atMs: performance.now() };
    for (const event of ['error', 'exit']) child.on(event, () => this.#end(started));
    child.unref();
    child.channel?.unref();
    return started;
  }

  #endAfter(started: Started, ms: number): NodeJS.Timeout {
    clearTimeout(this.#timer);
    return (this.#timer = setTimeout(() => this.#end(started), ms));
  }

  #end(started: Started): void {
    if (started !== this.#started) return;
    this.#started = null;
    started.child.kill('SIGKILL');
    started.calls.$close();
  }
}

export const decoder = new Decoder();

/** Decodes a picture in a new process, so that waiting uploads do not count as a failure. Rejects with GraphError. */
export async function tryDecoder(): Promise<void> {
  const fresh = new Decoder();
  const [input, bytesMax] = [
    Buffer.from(onePixelGif, 'base64'),
    decoderBytesFor({ gatewayThreads: 0, memoryBytes: 0 }),
  ];
  await fresh.decode('check', { input, size: 'tiny', bytesMax }).finally(() => fresh.stop());
}
