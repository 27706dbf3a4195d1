import { Violation } from '#tests/simulation/consensus/evidence.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { keysTouched } from './committed-graph.ts';
import type { ClusterObservation, ClusterChecker } from './cluster-observation.ts';
import { contradiction } from './same-value.ts';

/**
 * The database equals a replay of the committed log up to its materialized index, for rows and idempotency keys. It
 * never contains uncommitted entries, even if it lost data and received it again. Checks the rows of each transaction,
 * and everything in a sweep.
 */
export class DatabaseIsTheReplay implements ClusterChecker {
  readonly property = 'the database is the replay';

  check(observation: ClusterObservation): void {
    const { graph, database, databaseWrites, isSweep } = observation;
    const { mark } = database;
    if (mark === null || (!isSweep && databaseWrites.length === 0)) return;
    if (mark.index > graph.index)
      throw new Violation(this.property, `it is at ${mark.index}, and ${graph.index} is committed`);
    const entry = graph.entryAt(mark.index);
    if (entry !== undefined && entry.term !== mark.term)
      throw new Violation(
        this.property,
        `it holds entry ${mark.index} of term ${mark.term}, committed was ${entry.term}`,
      );
    if (isSweep) this.#sweep(observation, mark.index);
    else for (const { after } of databaseWrites) this.#lookAtNews(observation, { after, index: mark.index });
  }

  atEnd(observation: ClusterObservation): void {
    this.check({ ...observation, isSweep: true });
  }

  #sweep({ graph, database }: ClusterObservation, index: LogIndex): void {
    for (const key of graph.keys()) {
      const wrong = contradiction(graph, { key, value: database.value(key), index });
      if (wrong !== null) throw new Violation(this.property, `of the database, ${wrong}`);
    }
  }

  #lookAtNews(
    { graph, database }: ClusterObservation,
    write: { readonly after: LogIndex; readonly index: LogIndex },
  ): void {
    for (let place = write.after + 1; place <= write.index; place++) {
      const payload = graph.entryAt(place as LogIndex)?.payload;
      if (payload?.kind !== 'mutations') continue;
      for (const { key, effects } of payload.records) {
        for (const touched of effects.flatMap(keysTouched)) {
          const long = touched.kind === 'list' ? { ...touched, length: Number.MAX_SAFE_INTEGER } : touched;
          const wrong = contradiction(graph, { key: long, value: database.value(long), index: write.index });
          if (wrong !== null) throw new Violation(this.property, `of the database, ${wrong}`);
        }
        if (database.mutation(key) === null && payload.time >= graph.expiredBefore(write.index))
          throw new Violation(this.property, `it is at ${write.index} and does not know the key ${key} of ${place}`);
      }
    }
  }
}
