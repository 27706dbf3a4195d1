import type { Clock } from '../clock.ts';
import type { BackupNote, BackupState, NodeReport } from '../node-service.ts';

/** Keeps the note of the last backup across restarts. */
export interface BackupNoteFile {
  read(): BackupNote | null;
  write(note: BackupNote): void;
}

type Report = Pick<NodeReport, 'id' | 'firstIndex' | 'backup' | 'archived'>;

interface BackupWatchOptions {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly file: BackupNoteFile | undefined;
  /** Of this node, and of the others that are reachable. */
  readonly reports: () => readonly Report[];
}

/**
 * Knows the last backup, and whether the commits since then are still kept. `backup` tells one node, and the others
 * learn it from its reports. The note is not in the graph, since it is needed most when the database is lost.
 */
export class BackupWatch {
  readonly #options: BackupWatchOptions;
  #last: BackupNote | null;

  constructor(options: BackupWatchOptions) {
    this.#options = options;
    this.#last = options.file?.read() ?? null;
  }

  note(index: number): void {
    this.#keep({ sequence: (this.last()?.sequence ?? 0) + 1, index, atMs: this.#options.clock.nowMs() });
  }

  /** The newest note of any node. This node keeps it from then on. */
  last(): BackupNote | null {
    for (const { backup } of this.#options.reports()) if (backup && isNewer(backup, this.#last)) this.#keep(backup);
    return this.#last;
  }

  state(): BackupState | null {
    const last = this.last();
    if (last === null) return null;
    const { index, atMs } = last;
    const nodesWhere = (test: (report: Report) => boolean) =>
      this.#options
        .reports()
        .filter(test)
        .map(({ id }) => id)
        .toSorted();
    return {
      index,
      ageSeconds: Math.max(0, Math.floor((this.#options.clock.nowMs() - atMs) / 1_000)),
      logs: nodesWhere(({ firstIndex }) => firstIndex <= index + 1),
      // The log must go on where the archive ends.
      archives: nodesWhere(
        ({ archived, firstIndex }) => archived !== null && archived.from <= index + 1 && firstIndex <= archived.to + 1,
      ),
    };
  }

  #keep(note: BackupNote): void {
    this.#last = note;
    this.#options.file?.write(note);
  }
}

function isNewer(note: BackupNote, known: BackupNote | null): boolean {
  return known === null || (note.sequence - known.sequence || note.atMs - known.atMs) > 0;
}
