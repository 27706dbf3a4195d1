/** How modules take part in the evaluation of commands. The hooks are pure, like the evaluation itself. */
import type { Declarations } from '../declarations.ts';
import type { Command, PropertyChanges } from './command.ts';
import type { GraphDraft } from './graph-draft.ts';
import type { EvaluationContext } from './evaluation-context.ts';
import type { GraphView } from './graph-view.ts';

export interface GraphModule {
  /** Operations that only the module sends, by their names. */
  readonly operations?: Readonly<Record<string, ModuleOperation>>;
  /** Members of `graph.operator` in an app's functions, by their names. Each takes paths, and sends its operation with each as `address`. */
  readonly functionCalls?: Readonly<Record<string, FunctionCall>>;
  /** Returns the command that the leader evaluates. Throws KeysMissing, or a GraphError that is not recorded in the log. */
  beforeCommand?(command: Command, view: GraphView, declarations: Declarations): Command;
  /** Adds what follows from the changes of a command, or throws Refusal. `command` null: it is a step of a large deletion. */
  afterCommand?(draft: GraphDraft, before: GraphView, command: Command | null): void;
}

export interface FunctionCall {
  readonly operation: string;
  readonly description: string;
}

/** The methods let each operation declare the type of the input that `check` accepts. */
export interface ModuleOperation {
  /** It may create entities of any type, so it waits while keys are built. */
  readonly createsAnyType?: boolean;
  /** Throws GraphError. The input may have come over a link, so its members may hold anything. */
  check(input: PropertyChanges, declarations: Declarations): void;
  evaluate(input: PropertyChanges, context: EvaluationContext): void;
}

declare module '../declarations.ts' {
  interface Declarations {
    /** In the order in which their hooks run. Absent: there are none. Declared here, since the hooks take declarations: an import would be a cycle. */
    readonly modules?: readonly GraphModule[];
  }
}

export function moduleOperation({ modules = [] }: Declarations, name: string): ModuleOperation | undefined {
  return modules.find(({ operations = {} }) => Object.hasOwn(operations, name))?.operations?.[name];
}

export function functionCallsOf({ modules = [] }: Declarations): ReadonlyMap<string, FunctionCall> {
  return new Map(modules.flatMap(({ functionCalls = {} }) => Object.entries(functionCalls)));
}

export function beforeCommand(command: Command, view: GraphView, declarations: Declarations): Command {
  let prepared = command;
  for (const module of declarations.modules ?? [])
    prepared = module.beforeCommand?.(prepared, view, declarations) ?? prepared;
  return prepared;
}

export function afterCommand(draft: GraphDraft, before: GraphView, command: Command | null): void {
  for (const module of draft.declarations.modules ?? []) module.afterCommand?.(draft, before, command);
}
