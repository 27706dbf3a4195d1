import type { LogIndex } from '#server/graph/identifiers.ts';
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
      archives: nodesWhere((report) => firstArchivedIndex(report) <= index + 1),
    };
  }

  #keep(note: BackupNote): void {
    this.#last = note;
    this.#options.file?.write(note);
  }
}

/** The entry from which on a node has all, in its archive and its log. */
export function firstKeptIndex(report: Report): LogIndex {
  return Math.min(report.firstIndex, firstArchivedIndex(report)) as LogIndex;
}

/** An archive counts only if the log goes on where it ends. */
function firstArchivedIndex({ archived, firstIndex }: Report): number {
  return archived !== null && firstIndex <= archived.to + 1 ? archived.from : Infinity;
}

export function backupWarning(state: BackupState | null): string | null {
  if (state === null || state.logs.length + state.archives.length > 0) return null;
  return 'no log or archive reaches back to the last backup, so later mutations would be lost with the database: make a backup';
}

function isNewer(note: BackupNote, known: BackupNote | null): boolean {
  return known === null || (note.sequence - known.sequence || note.atMs - known.atMs) > 0;
}
