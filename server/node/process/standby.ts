/**
 * `up` starts the next process of a node while the present one still serves. That standby loads the program, and
 * waits. At `read` it reads its settings and its schema. Only at `start` does it touch the folder and the ports.
 */
import type { ChildProcess } from 'node:child_process';

type Step = 'read' | 'start';

export const standbyVariable = 'INSTAFACE_UP_STANDBY';

export function allowStep(standby: ChildProcess, standbyStep: Step): void {
  // The callback takes the error if the process is gone.
  standby.send({ standbyStep }, () => undefined);
}

/** Each resolves when its step is allowed. Null if this process is no standby. */
export function standbySteps(): Readonly<Record<Step, Promise<void>>> | null {
  if (process.env[standbyVariable] === undefined) return null;
  Reflect.deleteProperty(process.env, standbyVariable);
  const [read, start] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const exit = (): void => process.exit(0);
  if (!process.connected) exit();
  process.on('disconnect', exit).on('message', ({ standbyStep }: { readonly standbyStep?: Step }) => {
    if (standbyStep !== undefined) read.resolve();
    if (standbyStep === 'start') start.resolve();
  });
  return { read: read.promise, start: start.promise.then(() => void process.off('disconnect', exit)) };
}
