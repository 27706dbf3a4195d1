import type { Command, Operation, PropertyChanges } from '../evaluation/command.ts';
import type { Declarations } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import { evaluate, type Evaluation } from '../evaluation/evaluate.ts';
import { idsPerEntryMax, type EntityId, type LogIndex } from '../identifiers.ts';
import { deletionStep, type Descent } from '../deletion/large-deletion.ts';
import { validateCommand } from '../evaluation/validate.ts';
import { ReplayedGraph } from './replayed-graph.ts';
import { socialDeclarations } from './social-declarations.ts';

/** A graph for examples. Each command is a separate entry, at log time 1000 × its index. */
export class SocialGraph {
  readonly replayed = new ReplayedGraph();
  readonly #declarations: Declarations;
  readonly #descents = new Map<EntityId, Descent>();
  #index = 0;

  constructor(declarations: Declarations = socialDeclarations) {
    this.#declarations = declarations;
  }

  get index(): LogIndex {
    return this.#index as LogIndex;
  }

  run(...operations: Operation[]): Evaluation {
    const command: Command = { operations };
    validateCommand(command, this.#declarations);
    this.#index += 1;
    let position = 0;
    const evaluation = evaluate({
      view: this.replayed,
      command,
      key: `key-${this.#index}`,
      now: this.#index * 1000,
      index: this.index,
      nextId: () => (this.#index * idsPerEntryMax + position++) as EntityId,
      declarations: this.#declarations,
    });
    this.replayed.apply(evaluation.effects);
    return evaluation;
  }

  /** The code of the refusal, or null. */
  codeOf(...operations: Operation[]): string | null {
    const { outcome } = this.run(...operations);
    return outcome.kind === 'refused' ? outcome.code : null;
  }

  deletionStep(id: EntityId, effectsMax?: number): ReturnType<typeof deletionStep> {
    this.#index += 1;
    const entry = { index: this.index, now: this.#index * 1000, descent: this.#descents.get(id) };
    const options = { view: this.replayed, id, declarations: this.#declarations, ...entry };
    const step = deletionStep(effectsMax === undefined ? options : { ...options, effectsMax });
    this.replayed.apply(step.effects);
    this.#descents.set(id, step.descent);
    return step;
  }

  user(handle: string, properties: PropertyChanges = {}): EntityId {
    return this.#create({ kind: 'create-entity', type: 'User', properties: { handle, name: handle, ...properties } });
  }

  status(text: string): EntityId {
    return this.#create({ kind: 'create-entity', type: 'Status', properties: { text } });
  }

  photo(): EntityId {
    return this.#create({ kind: 'create-entity', type: 'Photo', properties: {} });
  }

  entity(id: EntityId): Entity {
    const entity = this.replayed.entity(id);
    if (entity === null) throw new Error(`there is no ${id}`);
    return entity;
  }

  #create(operation: Operation): EntityId {
    const { outcome } = this.run(operation);
    const id = outcome.kind === 'done' ? outcome.results[0]?.id : null;
    if (typeof id !== 'number') throw new Error(`not created: ${JSON.stringify(outcome)}`);
    return id;
  }
}

export function join(
  from: EntityId | { readonly created: number },
  type: string,
  to: EntityId | { readonly created: number },
  more: Partial<Extract<Operation, { kind: 'add-association' }>> = {},
): Operation {
  return { kind: 'add-association', from, type, to, time: null, properties: {}, ifPresent: 'keep', ...more };
}

export function cut(from: EntityId, type: string, to: EntityId): Operation {
  return { kind: 'remove-association', from, type, to };
}

export function change(
  id: EntityId,
  properties: PropertyChanges,
  more: Partial<Extract<Operation, { kind: 'update-entity' }>> = {},
): Operation {
  return { kind: 'update-entity', id, expectedType: null, ifVersion: null, properties, ...more };
}

export function remove(id: EntityId, more: Partial<Extract<Operation, { kind: 'delete-entity' }>> = {}): Operation {
  return { kind: 'delete-entity', id, expectedType: null, ifVersion: null, ...more };
}
