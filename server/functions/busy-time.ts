/** Before 22.19, Node measures only the whole process. */
const cpuUsage = process.threadCpuUsage?.bind(process) ?? process.cpuUsage.bind(process);

/** Measures the CPU time that one async function takes of the thread that it shares with others. */
export class BusyTime {
  ms = 0;

  /** Resolves in a task of its own, and counts all that the function then does until it waits again. */
  resume(): Promise<void> {
    return new Promise((resolve) => {
      let before: NodeJS.CpuUsage;
      setImmediate(() => {
        before = cpuUsage();
        resolve();
      });
      // Node runs all promise callbacks between two immediates.
      setImmediate(() => {
        const { user, system } = cpuUsage(before);
        this.ms += (user + system) / 1_000;
      });
    });
  }
}
