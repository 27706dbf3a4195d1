/// <reference lib="esnext.disposable" preserve="true" />
import type { AnyVariables, GraphResult, Operations, TypedDocument, VariablesAnd } from '#server/client/operations.ts';

export type { GraphResult, GraphResultError, Operations, TypedDocument } from '#server/client/operations.ts';

// The types here are public. This file imports only those of other public files (`server/build/build-parts.ts`).

/** What `why` takes for an entity that exists. */
export interface RightQuestion {
  /** The subject of the client's token. Null: a visitor. */
  readonly subject: string | null;
  /** One of these, or the name of a `@right`. */
  readonly right: 'read' | 'update' | 'delete' | (string & {});
  /** The id of the entity. */
  readonly id: string;
  /** Asks about this property of the entity. It must have a rule of its own. */
  readonly property?: string;
}

/** What `why` takes for a new entity, or an association. */
export type ChangeQuestion = Pick<RightQuestion, 'subject'> &
  (
    | {
        readonly right: 'create';
        /** The name of the entity type. */
        readonly type: string;
        /** The input of the mutation that creates it. It may leave out required fields. */
        readonly input?: Readonly<Record<string, unknown>>;
      }
    | {
        readonly right: 'add' | 'remove';
        /** The id of the entity that has the field. */
        readonly id: string;
        /** The name of that field. */
        readonly association: string;
        /** The id of the entity at the other end. */
        readonly target: string;
      }
  );

/** What `why` answers. */
export interface Explanation {
  readonly isAllowed: boolean;
  /** Each rule with its file and line, and the step at which it held or failed. The wording may change. */
  readonly text: string;
}

/** How `start` runs a graph. All options may be left out. */
export interface StartOptions {
  /**
   * The types of your app: GraphQL SDL, or the path of a `.graphql` file or of a folder with such files. A text that contains a `{` or
   * begins with `extend` is SDL. Default: `instaface.graphql` or `schema/` in the current folder, if there is one.
   */
  readonly schema?: string | undefined;
  /** Whether the schema has the built-in users and statuses. Default: true, unless it states `@noSocial`. */
  readonly social?: boolean | undefined;
  /** Whether people have accounts. Without `memory`, they need `INSTAFACE_CLUSTER_SECRET` in `env`. Default: whether the schema states `@accounts`. */
  readonly accounts?: boolean | undefined;
  /** The folder that holds the graph. It is created if it is missing. Default: `.instaface` in the current folder. */
  readonly data?: string | undefined;
  /** Keeps the graph only in memory, for tests: only large pictures are written to a temporary folder, and `stop` ends the graph for good. Default: false. */
  readonly memory?: boolean | undefined;
  /**
   * The port on which other programs reach the graph, with the playground and the console; 0: any free one. It listens on 127.0.0.1.
   * Default: no port is opened.
   */
  readonly port?: number | undefined;
  /** The folder of your app's built pages, which `port` serves at `/`. The console is then at `/_/`. Default: none. */
  readonly pages?: string | undefined;
  /** Takes each line of the log, which is a JSON object with `time`, `level` and `msg`. Default: nothing is logged. */
  readonly log?: ((line: string) => void) | undefined;
  /** The least important lines that `log` gets. Default: `info`. */
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error' | undefined;
  /**
   * Further settings, by the names of their variables, such as `{ INSTAFACE_CACHE_BYTES_MAX: '1 GiB' }`. Default: none. The environment of
   * the process counts only if you pass `process.env`.
   */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
}

export interface OperationOptions {
  /** The operation to run, if the document has several. */
  readonly operationName?: string | undefined;
  /**
   * Runs the operation as a client whose token has this subject, with the role `write` and under the access rules of the schema. Null: as a
   * visitor. Without the option: as an operator, to whom the rules do not apply. `undefined` is refused.
   */
  readonly subject?: string | null;
  /** Ends the wait, or the subscription. A mutation may take effect nevertheless. */
  readonly signal?: AbortSignal | undefined;
}

export interface PictureOptions extends Pick<OperationOptions, 'subject'> {
  /** It is for a property of the type `PrivatePicture` or `PrivateFile`. Default: false. */
  readonly private?: boolean | undefined;
}

export interface FileOptions extends PictureOptions {
  /** Default: the name of the `File`, else `file`. */
  readonly name?: string | undefined;
  /** Its media type. Default: that of the `Blob`, else `application/octet-stream`. */
  readonly type?: string | undefined;
}

/** A running graph. `query`, `mutate` and `live` have the rights of an operator. */
export interface Graph extends Operations {
  /** The path for other programs, such as `http://127.0.0.1:4000`; GraphQL is at `/graphql`. Throws `NO_PORT` without the option `port`. */
  readonly url: string;
  /**
   * The graph as a client sees it whose token has this subject: with the role `write`, and under the access rules of the schema. Null: a
   * visitor, with the role `read`.
   */
  as(subject: string | null): Operations & Pick<Graph, 'sendFile' | 'sendPicture'>;
  /** Whether the rules give a client a right, and why. Nothing is changed. Rejects with `GraphError`. */
  why(question: RightQuestion | ChangeQuestion): Promise<Explanation>;
  /** Keeps a picture of at most 25 MiB. Resolves to the path by which entities refer to it. Rejects with `GraphError`. */
  sendPicture(file: Blob | ArrayBuffer | ArrayBufferView, options?: PictureOptions): Promise<string>;
  /** Keeps any file that the schema allows. Resolves to its path. Rejects with `GraphError`. */
  sendFile(file: Blob | ArrayBuffer | ArrayBufferView, options?: FileOptions): Promise<string>;
  /**
   * Runs a query or a mutation without HTTP, with the rights of an operator. Errors of the operation are in the result. Rejects only for a
   * wrong option, or if the graph has stopped (`STOPPED`).
   */
  execute<Data, Variables>(
    document: TypedDocument<Data, Variables>,
    ...rest: VariablesAnd<Variables, OperationOptions>
  ): Promise<GraphResult<Data>>;
  execute<Data = Readonly<Record<string, unknown>>>(
    document: string,
    variables?: AnyVariables,
    options?: OperationOptions,
  ): Promise<GraphResult<Data>>;
  /**
   * Starts a subscription or a live query (`query @live`). It is active when the promise resolves. If it cannot start, its only result has
   * the errors. It ends with the loop that reads it, with `signal`, or with the graph. Rejects like `execute`.
   */
  subscribe<Data, Variables>(
    document: TypedDocument<Data, Variables>,
    ...rest: VariablesAnd<Variables, OperationOptions>
  ): Promise<AsyncIterableIterator<GraphResult<Data>>>;
  subscribe<Data = Readonly<Record<string, unknown>>>(
    document: string,
    variables?: AnyVariables,
    options?: OperationOptions,
  ): Promise<AsyncIterableIterator<GraphResult<Data>>>;
  /**
   * Resolves when the graph has stopped. Rejects if it stopped by itself because it could not go on, for example with `EIO` when the
   * disk has failed. Acknowledged mutations are safe, and `start` in the same folder continues with them.
   */
  readonly closed: Promise<void>;
  /** Answers running requests, then closes everything that the graph has opened. Never rejects. May be called again. */
  stop(): Promise<void>;
  /** Calls `stop`, for `await using graph = await start()`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Runs a graph in this process and resolves when it is ready. It handles no signals, never ends the process, and writes to no console.
 * Several graphs can run side by side, each in a different folder.
 *
 * Rejects with an error that has a `code`, such as `BAD_CONFIG` (an option), `SCHEMA_CONTRADICTION` (every error in the schema, with its
 * line), `FOLDER_IN_USE`, `EADDRINUSE` (the port) and `NODE_TOO_OLD` (before 26).
 *
 * @example
 * const graph = await start({ schema: 'type Tool @entity { name: String! }', memory: true });
 * await graph.mutate('mutation { createTool(input: { name: "Saw" }) { tool { id } } }');
 * await graph.stop();
 */
export async function start(options: StartOptions = {}): Promise<Graph> {
  refuseOldNode();
  // Programs that only use the client do not load the server.
  const { startGraph } = await import('./start-graph.ts');
  return startGraph(options);
}

const nodeVersionMin = 26;

function refuseOldNode(): void {
  if (Number.parseInt(process.versions.node) >= nodeVersionMin) return;
  const message = `start() needs Node ${nodeVersionMin} or newer, and this is ${process.version}: install it from nodejs.org`;
  throw Object.assign(new Error(message), { code: 'NODE_TOO_OLD' });
}
