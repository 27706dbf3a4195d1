/* eslint-disable */
import type { TypedDocumentNode as DocumentNode } from '@graphql-typed-document-node/core';
import { gql } from 'urql';
/** Internal type. DO NOT USE DIRECTLY. */
type Exact<T extends { [key: string]: unknown }> = { [K in keyof T]: T[K] };
/** Internal type. DO NOT USE DIRECTLY. */
export type Incremental<T> = T | { [P in keyof T]?: P extends ' $fragmentName' | '__typename' ? T[P] : never };
/** An association to add or to change. */
export type AssociationInput = {
  /** The entity at which it starts. */
  from: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Its key-value properties, the same for the inverse. Default: an existing association keeps its properties. */
  properties?: Record<string, unknown> | null | undefined;
  /** The time by which it is ordered in its list. Default: the time of the commit. */
  time?: string | null | undefined;
  /** The entity to which it leads. */
  to: string;
  /** A declared association type. */
  type: string;
};

/** Changes of a list of associations. Those that are neither added nor removed stay. */
export type AssociationListChanges = {
  /** The ids of entities to add to the list. Those that are in it stay as they are. */
  connect?: Array<string> | null | undefined;
  /** The ids of entities to remove from the list. Those that are not in it are ignored. */
  disconnect?: Array<string> | null | undefined;
};

/** Operations that are executed together. */
export type BatchInput = {
  /** For imports: accepts new entities without the associations that their types require. Later batches must add them. Undeclared properties may have long texts. If the schema has a `@subject`, it counts only for operators. */
  allowIncomplete?: boolean | null | undefined;
  /** For operators who import an export: `createEntity` takes a person whose email address somebody without an account has in another spelling. */
  allowSharedEmails?: boolean | null | undefined;
  /** For operators who import an export with the same schema: `createEntity` and `addAssociation` take values that were stored before the schema refused them. */
  asStored?: boolean | null | undefined;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** For imports: an association that exists keeps its time if an operation gives none, and the properties that the operation does not name. */
  mergeAssociations?: boolean | null | undefined;
  /** The operations in order, at most 1,000. */
  operations: Array<BatchOperation>;
};

/** One operation of a batch. In place of an id, `#0`, `#1` … refer to the entity that the operation at that position creates. Give the idempotency key with the batch, not with its operations (BAD_INPUT). */
export type BatchOperation =
  {   /** Adds or changes an association. */
  addAssociation: AssociationInput; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never;   /** Creates an entity. */
  createEntity: CreateEntityInput; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never;   /** Creates a Status. */
  createStatus: CreateStatusInput; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never;   /** Creates a User. */
  createUser: CreateUserInput; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never;   /** Deletes an entity. */
  deleteEntity: DeleteInput; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never;   /** Deletes a Status. */
  deleteStatus: DeleteInput; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never;   /** Deletes a User. */
  deleteUser: DeleteInput; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never;   /** Removes an association. */
  removeAssociation: RemoveAssociationInput; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never;   /** Sets a single association, in place of the one that the entity has. If it is the same, it keeps what is not given. It counts as two operations. */
  setAssociation: AssociationInput; updateEntity?: never; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never;   /** Changes an entity. */
  updateEntity: UpdateEntityInput; updateStatus?: never; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never;   /** Changes a Status. */
  updateStatus: UpdateStatusInput; updateUser?: never; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never;   /** Changes a User. */
  updateUser: UpdateUserInput; upsertUser?: never; }
  |  { addAssociation?: never; createEntity?: never; createStatus?: never; createUser?: never; deleteEntity?: never; deleteStatus?: never; deleteUser?: never; removeAssociation?: never; setAssociation?: never; updateEntity?: never; updateStatus?: never; updateUser?: never;   /** Creates a User, or changes the one that has its handle. */
  upsertUser: CreateUserInput; };

/** The kinds of actions. */
export type BotAction =
  /** Makes two users friends. */
  | 'BEFRIEND'
  /** Changes the text of a status or the bio of a user. */
  | 'EDIT'
  /** Creates a user. */
  | 'JOIN'
  /** Deletes a user. */
  | 'LEAVE'
  /** Likes a status. */
  | 'LIKE'
  /** Posts a status. */
  | 'POST'
  /** Ends a friendship. */
  | 'UNFRIEND'
  /** Removes a like. */
  | 'UNLIKE';

/** The result of an action. */
export type BotOutcome =
  /** Committed, exactly once. */
  | 'COMMITTED'
  /** Refused because of the state of the graph, for example a deleted user or a handle that is taken. */
  | 'REFUSED'
  /** No node gave a final answer within a minute. */
  | 'UNANSWERED';

/** The frequency of one kind of action. */
export type BotShareInput = {
  /** The kind of action. */
  action: BotAction;
  /** From 0 to 100. */
  weight: number;
};

/** The kinds of events. */
export type ClusterEventKind =
  /** A node read from its cache. Under rules, only operators get these events. */
  | 'CACHE'
  /** A node applied committed entries. */
  | 'COMMIT'
  /** The leader's database caught up, became unavailable or is available again. */
  | 'DATABASE'
  /** A link came up, went down or was cut, or a node was unplugged or plugged in. */
  | 'LINK'
  /** A node sent Raft messages. */
  | 'MESSAGE'
  /** The role, term, leader or members that a node knows changed, or the node hands over leadership or was restarted. */
  | 'ROLE'
  /** A node granted or refused a vote. */
  | 'VOTE';

/** A new entity. */
export type CreateEntityInput = {
  /** For imports: when the entity was created elsewhere. Default: the time of the commit. FORBIDDEN for clients that rules bind. */
  createdAt?: string | null | undefined;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Its key-value properties. */
  properties: Record<string, unknown>;
  /** The name of a declared entity type, such as `User`. */
  type: string;
};

/** A new Status. Associations are given as ids. */
export type CreateStatusInput = {
  /** The user who posted it. Null if that user was deleted. */
  author?: string | null | undefined;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** The status to which this one replies. Null if it is no reply, or if that status was deleted. */
  inReplyTo?: string | null | undefined;
  /** The users who like it, the latest like first. */
  likedBy?: Array<string> | null | undefined;
  /** What each picture shows, in the same order, for those who do not see it. */
  pictureTexts?: Array<string> | null | undefined;
  /** Pictures that belong to the text. */
  pictures?: Array<string> | null | undefined;
  /** The statuses that reply to this one, the latest first. */
  replies?: Array<string> | null | undefined;
  /** The text, which is not blank. */
  text: string;
};

/** A new user. A property may be given as a field or in `properties`, but not both (BAD_INPUT). */
export type CreateUserInput = {
  /** A text by which this user introduces themselves. */
  bio?: string | null | undefined;
  /** The friends of this user, the latest friendship first. Friendships are symmetric. */
  friends?: Array<string> | null | undefined;
  /** A unique name by which others find and mention this user. */
  handle: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** The statuses that this user likes, the latest like first. */
  likes?: Array<string> | null | undefined;
  /** The displayed name, which is not blank. */
  name: string;
  /** What this user looks like. */
  picture?: string | null | undefined;
  /** Further key-value properties. */
  properties?: Record<string, unknown> | null | undefined;
  /** The statuses of this user, newest first. */
  statuses?: Array<string> | null | undefined;
};

/** Conditions on a time. All of them must hold. */
export type DateTimeFilter = {
  /** It is this time. `null`: there is none. */
  eq?: string | null | undefined;
  /** It is later. */
  gt?: string | null | undefined;
  /** It is not earlier. */
  gte?: string | null | undefined;
  /** It is one of these times, at most 100. */
  in?: Array<string> | null | undefined;
  /** It is earlier. */
  lt?: string | null | undefined;
  /** It is not later. */
  lte?: string | null | undefined;
};

/** The entity to delete. */
export type DeleteInput = {
  /** The entity. */
  id: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Refuses the deletion with CONFLICT if the entity has another version by now. */
  ifVersion?: string | null | undefined;
};

/** The position of an event among the events of its node. */
export type EventPosition = {
  /** The process. A restart gets a new id. */
  incarnation: string;
  /** The sequence number of the event. 0 stands for the position before the first event. */
  sequence: string;
  /** The id of the node. */
  source: string;
};

/** A new friendship. */
export type FriendshipInput = {
  /** The other user. */
  friend: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Key-value properties of the friendship, the same in both directions. */
  properties?: Record<string, unknown> | null | undefined;
  /** One user. */
  user: string;
};

/** Conditions on an id. */
export type IdFilter = {
  /** It is this id. `null`: there is none. */
  eq?: string | null | undefined;
  /** It is one of these ids, at most 100. */
  in?: Array<string> | null | undefined;
  /** Whether it is the id of the entity that the client acts as. For a client without one, no id is. */
  isMe?: boolean | null | undefined;
};

/** A new status. */
export type PostStatusInput = {
  /** The user who posts it. */
  author: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** The status to which it replies. */
  inReplyTo?: string | null | undefined;
  /** What each picture shows, in the same order, for those who do not see it. */
  pictureTexts?: Array<string> | null | undefined;
  /** Pictures that belong to the text. */
  pictures?: Array<string> | null | undefined;
  /** Further key-value properties. */
  properties?: Record<string, unknown> | null | undefined;
  /** The text. */
  text: string;
};

/** An association to remove. */
export type RemoveAssociationInput = {
  /** The entity at which it starts. */
  from: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** The entity to which it leads. */
  to: string;
  /** A declared association type. */
  type: string;
};

/** The Raft roles. */
export type Role =
  /** Has started an election and asks for votes. */
  | 'CANDIDATE'
  /** Copies the log of the leader, and votes. */
  | 'FOLLOWER'
  /** Accepts mutations and replicates them. */
  | 'LEADER'
  /** Copies the log of the leader, but does not vote. */
  | 'LEARNER'
  /** Asks the others whether it could win an election, before it starts one. */
  | 'PRE_CANDIDATE';

/** New settings for the bot. */
export type SetBotInput = {
  /** How often each kind of action is done. Kinds that are not named are not done. */
  mix?: Array<BotShareInput> | null | undefined;
  /** Actions per second, from 0 to 500. */
  rate?: number | null | undefined;
  /** From 0 to 2147483647. Restarts the random numbers. */
  seed?: number | null | undefined;
};

/** Conditions on entities of the type Status. All of them must hold. */
export type StatusFilter = {
  /** All of these hold. */
  and?: Array<StatusFilter> | null | undefined;
  /** The user who posted it. Null if that user was deleted. */
  author?: UserFilter | null | undefined;
  /** When the entity was created. */
  createdAt?: DateTimeFilter | null | undefined;
  /** The id. */
  id?: IdFilter | null | undefined;
  /** The status to which this one replies. Null if it is no reply, or if that status was deleted. */
  inReplyTo?: StatusFilter | null | undefined;
  /** The users who like it, the latest like first. */
  likedBy?: UserListFilter | null | undefined;
  /** This does not hold. */
  not?: StatusFilter | null | undefined;
  /** At least one of these holds. */
  or?: Array<StatusFilter> | null | undefined;
  /** The statuses that reply to this one, the latest first. */
  replies?: StatusListFilter | null | undefined;
  /** When the entity was last changed. */
  updatedAt?: DateTimeFilter | null | undefined;
};

/** Conditions on a list of Status. All of them must hold. */
export type StatusListFilter = {
  /** All entities of the list meet these conditions. This holds for an empty list, too. */
  every?: StatusFilter | null | undefined;
  /** No entity of the list meets all of these conditions. */
  none?: StatusFilter | null | undefined;
  /** At least one entity of the list meets these conditions. */
  some?: StatusFilter | null | undefined;
};

/**
 * Conditions on a string. All of them must hold. `eq` and `in` compare exactly. The others ignore case and accents, as the order of lists does. Of long
 * strings only the beginning counts: 250 letters without accents, or 50 characters of any kind.
 */
export type StringFilter = {
  /** It contains this string, of at most 48 characters. No index finds such strings, so at most 50,000 entities are checked: use `@search` for more. */
  contains?: string | null | undefined;
  /** It is this string. `null`: there is none. */
  eq?: string | null | undefined;
  /** It sorts after this string. */
  gt?: string | null | undefined;
  /** It is this string, apart from case and accents, or sorts after it. */
  gte?: string | null | undefined;
  /** It is one of these strings, at most 100. */
  in?: Array<string> | null | undefined;
  /** It sorts before this string. */
  lt?: string | null | undefined;
  /** It is this string, apart from case and accents, or sorts before it. */
  lte?: string | null | undefined;
  /** It begins with this string, of at most 48 characters. */
  startsWith?: string | null | undefined;
};

/** A friendship to end. */
export type UnfriendInput = {
  /** The other user. */
  friend: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** One user. */
  user: string;
};

/** Only the given properties change. Null removes a property. */
export type UpdateEntityInput = {
  /** For imports: when the entity was created elsewhere. Default: it stays. FORBIDDEN for clients that rules bind. */
  createdAt?: string | null | undefined;
  /** The entity. */
  id: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Refuses the change with CONFLICT if the entity has another version by now. */
  ifVersion?: string | null | undefined;
  /** The properties to change. Null removes a property. */
  properties: Record<string, unknown>;
};

/** Only the given fields change. Null removes a property. */
export type UpdateStatusInput = {
  /** The user who posted it. Null if that user was deleted. */
  author?: string | null | undefined;
  /** The Status. */
  id: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Refuses the change with CONFLICT if the entity has another version by now. */
  ifVersion?: string | null | undefined;
  /** The status to which this one replies. Null if it is no reply, or if that status was deleted. */
  inReplyTo?: string | null | undefined;
  /** The users who like it, the latest like first. */
  likedBy?: AssociationListChanges | null | undefined;
  /** What each picture shows, in the same order, for those who do not see it. */
  pictureTexts?: Array<string> | null | undefined;
  /** Pictures that belong to the text. */
  pictures?: Array<string> | null | undefined;
  /** Further key-value properties. Null removes a property. */
  properties?: Record<string, unknown> | null | undefined;
  /** The statuses that reply to this one, the latest first. */
  replies?: AssociationListChanges | null | undefined;
  /** The text, which is not blank. */
  text?: string | null | undefined;
};

/** Only the given fields change. Null removes a property. */
export type UpdateUserInput = {
  /** A text by which this user introduces themselves. */
  bio?: string | null | undefined;
  /** The friends of this user, the latest friendship first. Friendships are symmetric. */
  friends?: AssociationListChanges | null | undefined;
  /** A unique name by which others find and mention this user. */
  handle?: string | null | undefined;
  /** The User. */
  id: string;
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Refuses the change with CONFLICT if the entity has another version by now. */
  ifVersion?: string | null | undefined;
  /** The statuses that this user likes, the latest like first. */
  likes?: AssociationListChanges | null | undefined;
  /** The displayed name, which is not blank. */
  name?: string | null | undefined;
  /** What this user looks like. */
  picture?: string | null | undefined;
  /** Further key-value properties. Null removes a property. */
  properties?: Record<string, unknown> | null | undefined;
  /** The statuses of this user, newest first. */
  statuses?: AssociationListChanges | null | undefined;
};

/** Conditions on entities of the type User. All of them must hold. */
export type UserFilter = {
  /** All of these hold. */
  and?: Array<UserFilter> | null | undefined;
  /** When the entity was created. */
  createdAt?: DateTimeFilter | null | undefined;
  /** The statuses that this user's friends posted, newest first. Only the 10,000 latest friends are considered: if there are more, `isCut` is true. */
  feed?: StatusListFilter | null | undefined;
  /** The friends of this user, the latest friendship first. Friendships are symmetric. */
  friends?: UserListFilter | null | undefined;
  /** A unique name by which others find and mention this user. */
  handle?: StringFilter | null | undefined;
  /** The id. */
  id?: IdFilter | null | undefined;
  /** The statuses that this user likes, the latest like first. */
  likes?: StatusListFilter | null | undefined;
  /** The displayed name, which is not blank. */
  name?: StringFilter | null | undefined;
  /** This does not hold. */
  not?: UserFilter | null | undefined;
  /** At least one of these holds. */
  or?: Array<UserFilter> | null | undefined;
  /** The statuses of this user, newest first. */
  statuses?: StatusListFilter | null | undefined;
  /** When the entity was last changed. */
  updatedAt?: DateTimeFilter | null | undefined;
};

/** Conditions on a list of User. All of them must hold. */
export type UserListFilter = {
  /** All entities of the list meet these conditions. This holds for an empty list, too. */
  every?: UserFilter | null | undefined;
  /** No entity of the list meets all of these conditions. */
  none?: UserFilter | null | undefined;
  /** At least one entity of the list meets these conditions. */
  some?: UserFilter | null | undefined;
};

export type PersonLineFragment = { id: string, handle: string, name: string, properties: Record<string, unknown> };

export type ConversationFragment = { id: string, isReply: boolean, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null };

export type StatusCardFragment = { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null };

export type OwnLikeFragment = { ownLike: { totalCount: number | null } | null };

export type ListedPersonFragment = { cursor: string, time: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null };

export type ListedStatusFragment = { cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null };

export type NextPageFragment = { hasNextPage: boolean, endCursor: string | null };

export type CommitNoteFragment = { index: string, term: number, leader: string, replayed: boolean };

export type AppQueryVariables = Exact<{ [key: string]: never; }>;


export type AppQuery = { declared: { social: boolean, jobType: string | null, queries: Array<string>, subject: { type: string, property: string } | null, mutations: Array<{ name: string, description: string | null, returns: Array<string>, arguments: Array<{ type: string, property: { name: string, input: string, description: string | null, type: string, values: Array<string> | null, isList: boolean, isRequired: boolean, isUnique: boolean, isIndexed: boolean, isGuarded: boolean, isComputed: boolean, defaultValue: unknown, min: number | null, max: number | null, minLength: number | null, maxLength: number | null, maxItems: number | null } }> }> } };

export type FunctionLogQueryVariables = Exact<{ [key: string]: never; }>;


export type FunctionLogQuery = { declared: { functionLog: Array<{ time: string, node: string, function: string, isProblem: boolean, text: string }> | null } };

export type DependentsQueryVariables = Exact<{
  ids: Array<string> | string;
}>;


export type DependentsQuery = { declared: { deletion: { isCut: boolean, deleted: Array<{ type: string, count: number }>, restricting: Array<{ type: string, count: number }> } | null } };

export type WhyQueryVariables = Exact<{
  id?: string | null | undefined;
  person?: string | null | undefined;
  right?: string | null | undefined;
  type?: string | null | undefined;
  input?: unknown;
  association?: string | null | undefined;
  target?: string | null | undefined;
}>;


export type WhyQuery = { declared: { why: Array<{ right: string, property: string | null, isAllowed: boolean, reason: string, needs: Array<{ what: string, isAllowed: boolean, reason: string, rules: Array<{ isDenial: boolean, text: string, location: string | null, holds: boolean, details: Array<string> }> }>, rules: Array<{ isDenial: boolean, text: string, location: string | null, holds: boolean, details: Array<string> }> }> | null } };

export type VerdictFragment = { isAllowed: boolean, reason: string, rules: Array<{ isDenial: boolean, text: string, location: string | null, holds: boolean, details: Array<string> }> };

export type BotConductFragment = { rate: number, seed: number, version: string, mix: Array<{ action: BotAction, weight: number }> };

export type BotQueryVariables = Exact<{ [key: string]: never; }>;


export type BotQuery = { bot: { id: string, sent: string, committed: string, refused: string, unanswered: string, retried: string, replayed: string, settings: { rate: number, seed: number, version: string, mix: Array<{ action: BotAction, weight: number }> }, latencies: Array<{ upToMs: number | null, count: string }>, deeds: Array<{ action: BotAction, outcome: BotOutcome, entity: string | null, at: string, ms: number }> } | null };

export type SetBotMutationVariables = Exact<{
  input: SetBotInput;
}>;


export type SetBotMutation = { setBot: { id: string, settings: { rate: number, seed: number, version: string, mix: Array<{ action: BotAction, weight: number }> } } | null };

export type NodeViewQueryVariables = Exact<{ [key: string]: never; }>;


export type NodeViewQuery = { cluster: { hasQuorum: boolean, nodes: Array<{ id: string, plugged: boolean, knownLeader: string | null }> } };

export type SetPluggedMutationVariables = Exact<{
  node: string;
  plugged: boolean;
}>;


export type SetPluggedMutation = { setPlugged: { id: string, plugged: boolean } | null };

export type SetLinkMutationVariables = Exact<{
  from: string;
  to: string;
  connected: boolean;
}>;


export type SetLinkMutation = { setLink: { id: string } | null };

export type TransferLeadershipMutationVariables = Exact<{
  to: string;
}>;


export type TransferLeadershipMutation = { transferLeadership: { id: string } | null };

export type AddNodeMutationVariables = Exact<{
  id: string;
  peerUrl: string;
  publicUrl: string;
  voter: boolean;
}>;


export type AddNodeMutation = { addNode: { id: string } | null };

export type PromoteNodeMutationVariables = Exact<{
  id: string;
}>;


export type PromoteNodeMutation = { promoteNode: { id: string } | null };

export type RemoveNodeMutationVariables = Exact<{
  id: string;
}>;


export type RemoveNodeMutation = { removeNode: { id: string } | null };

export type ClusterEventsSubscriptionVariables = Exact<{
  kinds: Array<ClusterEventKind> | ClusterEventKind;
  after?: Array<EventPosition> | EventPosition | null | undefined;
}>;


export type ClusterEventsSubscription = { clusterEvents:
    | { __typename: 'CacheEvent', source: string, incarnation: string, sequence: string, atMicros: number, term: number }
    | { __typename: 'CommitEvent', source: string, incarnation: string, sequence: string, atMicros: number, term: number }
    | { __typename: 'DatabaseEvent', source: string, incarnation: string, sequence: string, atMicros: number, term: number }
    | { __typename: 'LinkEvent', from: string, to: string, connected: boolean, source: string, incarnation: string, sequence: string, atMicros: number, term: number }
    | { __typename: 'MessageEvent', kind: string, from: string, to: string, messages: number, entries: number, dropped: boolean, source: string, incarnation: string, sequence: string, atMicros: number, term: number }
    | { __typename: 'RoleEvent', role: Role, reason: string, source: string, incarnation: string, sequence: string, atMicros: number, term: number }
    | { __typename: 'VoteEvent', candidate: string, granted: boolean, preVote: boolean, source: string, incarnation: string, sequence: string, atMicros: number, term: number }
   };

export type ClusterClockQueryVariables = Exact<{ [key: string]: never; }>;


export type ClusterClockQuery = { cluster: { atMicros: number } };

export type ClusterDetailsSubscriptionVariables = Exact<{
  entries: number;
}>;


export type ClusterDetailsSubscription = { cluster: { commitIndex: string, leader: { id: string, term: number, takeover: { from: string, pauseMs: number, firstIndex: string } | null } | null, links: Array<{ from: string, to: string, matchIndex: string | null }>, nodes: Array<{ id: string, term: number, reachable: boolean, lastIndex: string, commitIndex: string, appliedIndex: string, usage: { readsPerSecond: number, memoryBytes: number, diskFreeBytes: number | null } | null, log: Array<{ index: string, term: number, committed: boolean, summary: string }> | null }> } };

export type FoundPeopleQueryVariables = Exact<{
  text: string;
  first: number;
  after?: string | null | undefined;
}>;


export type FoundPeopleQuery = { searchUsers: { edges: Array<{ cursor: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null };

export type FoundFriendsQueryVariables = Exact<{
  text: string;
  id: string;
  first: number;
  after?: string | null | undefined;
}>;


export type FoundFriendsQuery = { searchUsers: { edges: Array<{ cursor: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null };

export type FoundStatusesQueryVariables = Exact<{
  text: string;
  reader: UserFilter;
  first: number;
  after?: string | null | undefined;
}>;


export type FoundStatusesQuery = { searchStatuses: { edges: Array<{ cursor: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null };

export type PersonFriendsQueryVariables = Exact<{
  id: string;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type PersonFriendsQuery = { user: { friends: { countBefore?: number | null, edges: Array<{ cursor: string, time: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type MutualFriendsQueryVariables = Exact<{
  id: string;
  with: string;
  first: number;
}>;


export type MutualFriendsQuery = { user: { id: string, mutualFriends: { edges: Array<{ cursor: string, time: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type SuggestedPeopleQueryVariables = Exact<{ [key: string]: never; }>;


export type SuggestedPeopleQuery = { mostConnected: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown> } | null>, users: { nodes: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown> } | null> } | null };

export type FriendshipQueryVariables = Exact<{
  me: string;
  other: string;
  hasRequests: boolean;
}>;


export type FriendshipQuery = { friend: { properties: Record<string, unknown> } | null, asks?: { time: string } | null, askedby?: { time: string } | null, blocks?: { time: string } | null };

export type BefriendMutationVariables = Exact<{
  input: FriendshipInput;
}>;


export type BefriendMutation = { befriend: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type UnfriendMutationVariables = Exact<{
  input: UnfriendInput;
}>;


export type UnfriendMutation = { unfriend: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type EgoMapQueryVariables = Exact<{
  id: string;
  first: number;
  reach: number;
}>;


export type EgoMapQuery = { user: { id: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null, edges: Array<{ node: { id: string, name: string, properties: Record<string, unknown>, friends: { edges: Array<{ node: { id: string, name: string } | null }> } | null } | null }> } | null } | null };

export type NoticedStatusFragment = { __typename: 'Status', id: string, text: string, createdAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null };

export type NoticeFragment = { path: string, time: string, node:
    | { __typename: 'Status', id: string, text: string, createdAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }
    | { __typename: 'User', id: string, handle: string, name: string, properties: Record<string, unknown> }
   | null, from:
    | { __typename: 'Status', id: string, text: string, createdAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }
    | { __typename: 'User', id: string }
   | null };

export type NoticesQueryVariables = Exact<{
  id: string;
}>;


export type NoticesQuery = { user: { id: string, notices: { edges: Array<{ path: string, time: string, node:
          | { __typename: 'Status', id: string, text: string, createdAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }
          | { __typename: 'User', id: string, handle: string, name: string, properties: Record<string, unknown> }
         | null, from:
          | { __typename: 'Status', id: string, text: string, createdAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }
          | { __typename: 'User', id: string }
         | null }> } | null } | null };

export type MentionsQueryVariables = Exact<{
  text: string;
}>;


export type MentionsQuery = { searchStatuses: { nodes: Array<{ __typename: 'Status', id: string, text: string, createdAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null } | null> } | null };

export type OwnStatusesQueryVariables = Exact<{
  id: string;
  after?: string | null | undefined;
}>;


export type OwnStatusesQuery = { user: { statuses: { nodes: Array<{ id: string } | null>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type FriendPathQueryVariables = Exact<{
  from: string;
  to: string;
  maxLength: number;
}>;


export type FriendPathQuery = { friendPath: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown> }> | null };

export type FieldTypesFragment = { inputFields: Array<{ type: { name: string | null, ofType: { ofType: { name: string | null } | null } | null } }> | null };

export type PictureFieldsQueryVariables = Exact<{ [key: string]: never; }>;


export type PictureFieldsQuery = { post: { inputFields: Array<{ type: { name: string | null, ofType: { ofType: { name: string | null } | null } | null } }> | null } | null, person: { inputFields: Array<{ type: { name: string | null, ofType: { ofType: { name: string | null } | null } | null } }> | null } | null };

export type PostStatusMutationVariables = Exact<{
  input: PostStatusInput;
}>;


export type PostStatusMutation = { postStatus: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type CreatePersonMutationVariables = Exact<{
  input: CreateUserInput;
}>;


export type CreatePersonMutation = { createUser: { user: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type DeleteStatusMutationVariables = Exact<{
  input: DeleteInput;
}>;


export type DeleteStatusMutation = { deleteStatus: { deletedId: string, commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type DeletePersonMutationVariables = Exact<{
  input: DeleteInput;
}>;


export type DeletePersonMutation = { deleteUser: { deletedId: string, commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type SomePeopleQueryVariables = Exact<{
  count: number;
}>;


export type SomePeopleQuery = { randomUsers: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown> }> };

export type UpdatePersonMutationVariables = Exact<{
  input: UpdateUserInput;
}>;


export type UpdatePersonMutation = { updateUser: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type UpdateStatusMutationVariables = Exact<{
  input: UpdateStatusInput;
}>;


export type UpdateStatusMutation = { updateStatus: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type StatusQueryVariables = Exact<{
  id: string;
  reader: UserFilter;
}>;


export type StatusQuery = { status: { version: string, id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, ownLike: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null };

export type StatusTextQueryVariables = Exact<{
  id: string;
}>;


export type StatusTextQuery = { status: { id: string, text: string, version: string } | null };

export type StatusLikersQueryVariables = Exact<{
  id: string;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type StatusLikersQuery = { status: { likedBy: { countBefore?: number | null, edges: Array<{ cursor: string, time: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type RepliesQueryVariables = Exact<{
  id: string;
  reader: UserFilter;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type RepliesQuery = { status: { replies: { countBefore?: number | null, edges: Array<{ cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type PropertyOfTypeFragment = { name: string, input: string, description: string | null, type: string, values: Array<string> | null, isList: boolean, isRequired: boolean, isUnique: boolean, isIndexed: boolean, isGuarded: boolean, isComputed: boolean, defaultValue: unknown, min: number | null, max: number | null, minLength: number | null, maxLength: number | null, maxItems: number | null };

export type EntityTypesQueryVariables = Exact<{ [key: string]: never; }>;


export type EntityTypesQuery = { declared: { entityTypes: Array<{ type: string, key: string | null, singular: string, plural: string, description: string | null, search: string | null, aggregate: string, filter: string, order: string, create: string, update: string, delete: string, mayCreate: boolean, properties: Array<{ name: string, input: string, description: string | null, type: string, values: Array<string> | null, isList: boolean, isRequired: boolean, isUnique: boolean, isIndexed: boolean, isGuarded: boolean, isComputed: boolean, defaultValue: unknown, min: number | null, max: number | null, minLength: number | null, maxLength: number | null, maxItems: number | null }>, associations: Array<{ field: string, input: string, type: string, inverse: string | null, description: string | null, isList: boolean, isRequired: boolean, to: Array<string>, propertiesField: string | null, properties: Array<{ name: string, input: string, description: string | null, type: string, values: Array<string> | null, isList: boolean, isRequired: boolean, isUnique: boolean, isIndexed: boolean, isGuarded: boolean, isComputed: boolean, defaultValue: unknown, min: number | null, max: number | null, minLength: number | null, maxLength: number | null, maxItems: number | null }> }> }> } };

export type EntityRightsQueryVariables = Exact<{
  id: string;
}>;


export type EntityRightsQuery = { declared: { rights: { update: boolean, delete: boolean, unreadable: Array<string>, add: Array<string>, remove: Array<string> } | null } };

export type ChangeEntitiesMutationVariables = Exact<{
  input: BatchInput;
}>;


export type ChangeEntitiesMutation = { batch: { ids: Array<string | null>, commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export const PersonLineFragmentDoc = gql`
    fragment PersonLine on User {
  id
  handle
  name
  properties
}
    ` as unknown as DocumentNode<PersonLineFragment, unknown>;
export const ListedPersonFragmentDoc = gql`
    fragment ListedPerson on UserEdge {
  cursor
  time
  node {
    ...PersonLine
  }
}
    ` as unknown as DocumentNode<ListedPersonFragment, unknown>;
export const ConversationFragmentDoc = gql`
    fragment Conversation on Status {
  id
  isReply
  inReplyTo {
    id
    text
    author {
      id
      name
    }
  }
  replies {
    totalCount
  }
}
    ` as unknown as DocumentNode<ConversationFragment, unknown>;
export const StatusCardFragmentDoc = gql`
    fragment StatusCard on Status {
  id
  text
  properties
  createdAt
  updatedAt
  author {
    ...PersonLine
  }
  likedBy {
    totalCount
  }
  ...Conversation
}
    ` as unknown as DocumentNode<StatusCardFragment, unknown>;
export const OwnLikeFragmentDoc = gql`
    fragment OwnLike on Status {
  ownLike: likedBy(where: $reader) {
    totalCount
  }
}
    ` as unknown as DocumentNode<OwnLikeFragment, unknown>;
export const ListedStatusFragmentDoc = gql`
    fragment ListedStatus on StatusEdge {
  cursor
  time
  node {
    ...StatusCard
  }
  own: node {
    ...OwnLike
  }
}
    ` as unknown as DocumentNode<ListedStatusFragment, unknown>;
export const NextPageFragmentDoc = gql`
    fragment NextPage on PageInfo {
  hasNextPage
  endCursor
}
    ` as unknown as DocumentNode<NextPageFragment, unknown>;
export const CommitNoteFragmentDoc = gql`
    fragment CommitNote on Commit {
  index
  term
  leader
  replayed
}
    ` as unknown as DocumentNode<CommitNoteFragment, unknown>;
export const VerdictFragmentDoc = gql`
    fragment Verdict on ExplainedRight {
  isAllowed
  reason
  rules {
    isDenial
    text
    location
    holds
    details
  }
}
    ` as unknown as DocumentNode<VerdictFragment, unknown>;
export const BotConductFragmentDoc = gql`
    fragment BotConduct on BotSettings {
  rate
  seed
  mix {
    action
    weight
  }
  version
}
    ` as unknown as DocumentNode<BotConductFragment, unknown>;
export const NoticedStatusFragmentDoc = gql`
    fragment NoticedStatus on Status {
  __typename
  id
  text
  createdAt
  author {
    ...PersonLine
  }
}
    ` as unknown as DocumentNode<NoticedStatusFragment, unknown>;
export const NoticeFragmentDoc = gql`
    fragment Notice on EntityThroughEdge {
  path
  time
  node {
    __typename
    ...PersonLine
    ...NoticedStatus
  }
  from {
    __typename
    id
    ...NoticedStatus
  }
}
    ` as unknown as DocumentNode<NoticeFragment, unknown>;
export const FieldTypesFragmentDoc = gql`
    fragment FieldTypes on __Type {
  inputFields {
    type {
      name
      ofType {
        ofType {
          name
        }
      }
    }
  }
}
    ` as unknown as DocumentNode<FieldTypesFragment, unknown>;
export const PropertyOfTypeFragmentDoc = gql`
    fragment PropertyOfType on DeclaredProperty {
  name
  input
  description
  type
  values
  isList
  isRequired
  isUnique
  isIndexed
  isGuarded
  isComputed
  defaultValue
  min
  max
  minLength
  maxLength
  maxItems
}
    ` as unknown as DocumentNode<PropertyOfTypeFragment, unknown>;
export const AppDocument = gql`
    query App {
  declared {
    social
    subject {
      type
      property
    }
    jobType
    queries
    mutations {
      name
      description
      returns
      arguments {
        type
        property {
          ...PropertyOfType
        }
      }
    }
  }
}
    ${PropertyOfTypeFragmentDoc}` as unknown as DocumentNode<AppQuery, AppQueryVariables>;
export const FunctionLogDocument = gql`
    query FunctionLog {
  declared {
    functionLog {
      time
      node
      function
      isProblem
      text
    }
  }
}
    ` as unknown as DocumentNode<FunctionLogQuery, FunctionLogQueryVariables>;
export const DependentsDocument = gql`
    query Dependents($ids: [ID!]!) {
  declared {
    deletion(ids: $ids) {
      deleted {
        type
        count
      }
      restricting {
        type
        count
      }
      isCut
    }
  }
}
    ` as unknown as DocumentNode<DependentsQuery, DependentsQueryVariables>;
export const WhyDocument = gql`
    query Why($id: ID, $person: ID, $right: String, $type: String, $input: JSON, $association: String, $target: ID) {
  declared {
    why(
      id: $id
      person: $person
      right: $right
      type: $type
      input: $input
      association: $association
      target: $target
    ) {
      right
      property
      ...Verdict
      needs {
        what
        ...Verdict
      }
    }
  }
}
    ${VerdictFragmentDoc}` as unknown as DocumentNode<WhyQuery, WhyQueryVariables>;
export const BotDocument = gql`
    query Bot {
  bot {
    id
    settings {
      ...BotConduct
    }
    sent
    committed
    refused
    unanswered
    retried
    replayed
    latencies {
      upToMs
      count
    }
    deeds {
      action
      outcome
      entity
      at
      ms
    }
  }
}
    ${BotConductFragmentDoc}` as unknown as DocumentNode<BotQuery, BotQueryVariables>;
export const SetBotDocument = gql`
    mutation SetBot($input: SetBotInput!) {
  setBot(input: $input) {
    id
    settings {
      ...BotConduct
    }
  }
}
    ${BotConductFragmentDoc}` as unknown as DocumentNode<SetBotMutation, SetBotMutationVariables>;
export const NodeViewDocument = gql`
    query NodeView {
  cluster {
    hasQuorum
    nodes {
      id
      plugged
      knownLeader
    }
  }
}
    ` as unknown as DocumentNode<NodeViewQuery, NodeViewQueryVariables>;
export const SetPluggedDocument = gql`
    mutation SetPlugged($node: ID!, $plugged: Boolean!) {
  setPlugged(node: $node, plugged: $plugged) {
    id
    plugged
  }
}
    ` as unknown as DocumentNode<SetPluggedMutation, SetPluggedMutationVariables>;
export const SetLinkDocument = gql`
    mutation SetLink($from: ID!, $to: ID!, $connected: Boolean!) {
  setLink(from: $from, to: $to, connected: $connected) {
    id
  }
}
    ` as unknown as DocumentNode<SetLinkMutation, SetLinkMutationVariables>;
export const TransferLeadershipDocument = gql`
    mutation TransferLeadership($to: ID!) {
  transferLeadership(to: $to) {
    id
  }
}
    ` as unknown as DocumentNode<TransferLeadershipMutation, TransferLeadershipMutationVariables>;
export const AddNodeDocument = gql`
    mutation AddNode($id: ID!, $peerUrl: String!, $publicUrl: String!, $voter: Boolean!) {
  addNode(id: $id, peerUrl: $peerUrl, publicUrl: $publicUrl, voter: $voter) {
    id
  }
}
    ` as unknown as DocumentNode<AddNodeMutation, AddNodeMutationVariables>;
export const PromoteNodeDocument = gql`
    mutation PromoteNode($id: ID!) {
  promoteNode(id: $id) {
    id
  }
}
    ` as unknown as DocumentNode<PromoteNodeMutation, PromoteNodeMutationVariables>;
export const RemoveNodeDocument = gql`
    mutation RemoveNode($id: ID!) {
  removeNode(id: $id) {
    id
  }
}
    ` as unknown as DocumentNode<RemoveNodeMutation, RemoveNodeMutationVariables>;
export const ClusterEventsDocument = gql`
    subscription ClusterEvents($kinds: [ClusterEventKind!]!, $after: [EventPosition!]) {
  clusterEvents(kinds: $kinds, after: $after) {
    __typename
    source
    incarnation
    sequence
    atMicros
    term
    ... on RoleEvent {
      role
      reason
    }
    ... on VoteEvent {
      candidate
      granted
      preVote
    }
    ... on MessageEvent {
      kind
      from
      to
      messages
      entries
      dropped
    }
    ... on LinkEvent {
      from
      to
      connected
    }
  }
}
    ` as unknown as DocumentNode<ClusterEventsSubscription, ClusterEventsSubscriptionVariables>;
export const ClusterClockDocument = gql`
    query ClusterClock {
  cluster {
    atMicros
  }
}
    ` as unknown as DocumentNode<ClusterClockQuery, ClusterClockQueryVariables>;
export const ClusterDetailsDocument = gql`
    subscription ClusterDetails($entries: Int!) {
  cluster {
    leader {
      id
      term
      takeover {
        from
        pauseMs
        firstIndex
      }
    }
    commitIndex
    links {
      from
      to
      matchIndex
    }
    nodes {
      id
      term
      reachable
      lastIndex
      commitIndex
      appliedIndex
      usage {
        readsPerSecond
        memoryBytes
        diskFreeBytes
      }
      log(last: $entries) {
        index
        term
        committed
        summary
      }
    }
  }
}
    ` as unknown as DocumentNode<ClusterDetailsSubscription, ClusterDetailsSubscriptionVariables>;
export const FoundPeopleDocument = gql`
    query FoundPeople($text: String!, $first: Int!, $after: String) @live(throttle: 1000) {
  searchUsers(text: $text, first: $first, after: $after) {
    edges {
      cursor
      node {
        ...PersonLine
      }
    }
    pageInfo {
      ...NextPage
    }
  }
}
    ${PersonLineFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<FoundPeopleQuery, FoundPeopleQueryVariables>;
export const FoundFriendsDocument = gql`
    query FoundFriends($text: String!, $id: ID!, $first: Int!, $after: String) @live(throttle: 1000) {
  searchUsers(
    text: $text
    where: { friends: { some: { id: { eq: $id } } } }
    first: $first
    after: $after
  ) {
    edges {
      cursor
      node {
        ...PersonLine
      }
    }
    pageInfo {
      ...NextPage
    }
  }
}
    ${PersonLineFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<FoundFriendsQuery, FoundFriendsQueryVariables>;
export const FoundStatusesDocument = gql`
    query FoundStatuses($text: String!, $reader: UserFilter!, $first: Int!, $after: String) @live(throttle: 1000) {
  searchStatuses(text: $text, first: $first, after: $after) {
    edges {
      cursor
      node {
        ...StatusCard
      }
      own: node {
        ...OwnLike
      }
    }
    pageInfo {
      ...NextPage
    }
  }
}
    ${StatusCardFragmentDoc}
${PersonLineFragmentDoc}
${ConversationFragmentDoc}
${OwnLikeFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<FoundStatusesQuery, FoundStatusesQueryVariables>;
export const PersonFriendsDocument = gql`
    query PersonFriends($id: ID!, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  user(id: $id) {
    friends(first: $first, after: $after, last: $last, before: $before) {
      countBefore(cursor: $before, max: 50) @include(if: $countsNew)
      edges {
        ...ListedPerson
      }
      pageInfo {
        ...NextPage
      }
    }
  }
}
    ${ListedPersonFragmentDoc}
${PersonLineFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonFriendsQuery, PersonFriendsQueryVariables>;
export const MutualFriendsDocument = gql`
    query MutualFriends($id: ID!, $with: ID!, $first: Int!) @live(throttle: 500) {
  user(id: $id) {
    id
    mutualFriends(with: $with, first: $first) {
      edges {
        ...ListedPerson
      }
      pageInfo {
        ...NextPage
      }
    }
  }
}
    ${ListedPersonFragmentDoc}
${PersonLineFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<MutualFriendsQuery, MutualFriendsQueryVariables>;
export const SuggestedPeopleDocument = gql`
    query SuggestedPeople {
  mostConnected(first: 3) {
    ...PersonLine
  }
  users(first: 6) {
    nodes {
      ...PersonLine
    }
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<SuggestedPeopleQuery, SuggestedPeopleQueryVariables>;
export const FriendshipDocument = gql`
    query Friendship($me: ID!, $other: ID!, $hasRequests: Boolean!) @live {
  friend: association(from: $me, type: "friend", to: $other) {
    properties
  }
  asks: association(from: $me, type: "asks", to: $other) @include(if: $hasRequests) {
    time
  }
  askedby: association(from: $me, type: "askedby", to: $other) @include(if: $hasRequests) {
    time
  }
  blocks: association(from: $me, type: "blocks", to: $other) @include(if: $hasRequests) {
    time
  }
}
    ` as unknown as DocumentNode<FriendshipQuery, FriendshipQueryVariables>;
export const BefriendDocument = gql`
    mutation Befriend($input: FriendshipInput!) {
  befriend(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<BefriendMutation, BefriendMutationVariables>;
export const UnfriendDocument = gql`
    mutation Unfriend($input: UnfriendInput!) {
  unfriend(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<UnfriendMutation, UnfriendMutationVariables>;
export const EgoMapDocument = gql`
    query EgoMap($id: ID!, $first: Int!, $reach: Int!) @live(throttle: 3000) {
  user(id: $id) {
    id
    name
    properties
    friends(first: $first) {
      totalCount
      edges {
        node {
          id
          name
          properties
          friends(first: $reach) {
            edges {
              node {
                id
                name
              }
            }
          }
        }
      }
    }
  }
}
    ` as unknown as DocumentNode<EgoMapQuery, EgoMapQueryVariables>;
export const NoticesDocument = gql`
    query Notices($id: ID!) @live(throttle: 1000) {
  user(id: $id) {
    id
    notices(first: 30) {
      edges {
        ...Notice
      }
    }
  }
}
    ${NoticeFragmentDoc}
${PersonLineFragmentDoc}
${NoticedStatusFragmentDoc}` as unknown as DocumentNode<NoticesQuery, NoticesQueryVariables>;
export const MentionsDocument = gql`
    query Mentions($text: String!) @live(throttle: 1000) {
  searchStatuses(text: $text, first: 10) {
    nodes {
      ...NoticedStatus
    }
  }
}
    ${NoticedStatusFragmentDoc}
${PersonLineFragmentDoc}` as unknown as DocumentNode<MentionsQuery, MentionsQueryVariables>;
export const OwnStatusesDocument = gql`
    query OwnStatuses($id: ID!, $after: String) {
  user(id: $id) {
    statuses(first: 1000, after: $after) {
      nodes {
        id
      }
      pageInfo {
        ...NextPage
      }
    }
  }
}
    ${NextPageFragmentDoc}` as unknown as DocumentNode<OwnStatusesQuery, OwnStatusesQueryVariables>;
export const FriendPathDocument = gql`
    query FriendPath($from: ID!, $to: ID!, $maxLength: Int!) @live(throttle: 1000) {
  friendPath(from: $from, to: $to, maxLength: $maxLength) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<FriendPathQuery, FriendPathQueryVariables>;
export const PictureFieldsDocument = gql`
    query PictureFields @live {
  post: __type(name: "PostStatusInput") {
    ...FieldTypes
  }
  person: __type(name: "UpdateUserInput") {
    ...FieldTypes
  }
}
    ${FieldTypesFragmentDoc}` as unknown as DocumentNode<PictureFieldsQuery, PictureFieldsQueryVariables>;
export const PostStatusDocument = gql`
    mutation PostStatus($input: PostStatusInput!) {
  postStatus(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<PostStatusMutation, PostStatusMutationVariables>;
export const CreatePersonDocument = gql`
    mutation CreatePerson($input: CreateUserInput!) {
  createUser(input: $input) {
    user {
      ...PersonLine
    }
    commit {
      ...CommitNote
    }
  }
}
    ${PersonLineFragmentDoc}
${CommitNoteFragmentDoc}` as unknown as DocumentNode<CreatePersonMutation, CreatePersonMutationVariables>;
export const DeleteStatusDocument = gql`
    mutation DeleteStatus($input: DeleteInput!) {
  deleteStatus(input: $input) {
    deletedId
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<DeleteStatusMutation, DeleteStatusMutationVariables>;
export const DeletePersonDocument = gql`
    mutation DeletePerson($input: DeleteInput!) {
  deleteUser(input: $input) {
    deletedId
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<DeletePersonMutation, DeletePersonMutationVariables>;
export const SomePeopleDocument = gql`
    query SomePeople($count: Int!) {
  randomUsers(count: $count) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<SomePeopleQuery, SomePeopleQueryVariables>;
export const UpdatePersonDocument = gql`
    mutation UpdatePerson($input: UpdateUserInput!) {
  updateUser(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<UpdatePersonMutation, UpdatePersonMutationVariables>;
export const UpdateStatusDocument = gql`
    mutation UpdateStatus($input: UpdateStatusInput!) {
  updateStatus(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<UpdateStatusMutation, UpdateStatusMutationVariables>;
export const StatusDocument = gql`
    query Status($id: ID!, $reader: UserFilter!) @live {
  status(id: $id) {
    ...StatusCard
    ...OwnLike
    version
  }
}
    ${StatusCardFragmentDoc}
${PersonLineFragmentDoc}
${ConversationFragmentDoc}
${OwnLikeFragmentDoc}` as unknown as DocumentNode<StatusQuery, StatusQueryVariables>;
export const StatusTextDocument = gql`
    query StatusText($id: ID!) @live {
  status(id: $id) {
    id
    text
    version
  }
}
    ` as unknown as DocumentNode<StatusTextQuery, StatusTextQueryVariables>;
export const StatusLikersDocument = gql`
    query StatusLikers($id: ID!, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  status(id: $id) {
    likedBy(first: $first, after: $after, last: $last, before: $before) {
      countBefore(cursor: $before, max: 50) @include(if: $countsNew)
      edges {
        ...ListedPerson
      }
      pageInfo {
        ...NextPage
      }
    }
  }
}
    ${ListedPersonFragmentDoc}
${PersonLineFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<StatusLikersQuery, StatusLikersQueryVariables>;
export const RepliesDocument = gql`
    query Replies($id: ID!, $reader: UserFilter!, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  status(id: $id) {
    replies(first: $first, after: $after, last: $last, before: $before) {
      countBefore(cursor: $before, max: 50) @include(if: $countsNew)
      edges {
        ...ListedStatus
      }
      pageInfo {
        ...NextPage
      }
    }
  }
}
    ${ListedStatusFragmentDoc}
${StatusCardFragmentDoc}
${PersonLineFragmentDoc}
${ConversationFragmentDoc}
${OwnLikeFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<RepliesQuery, RepliesQueryVariables>;
export const EntityTypesDocument = gql`
    query EntityTypes {
  declared {
    entityTypes {
      type
      key
      singular
      plural
      description
      search
      aggregate
      filter
      order
      create
      update
      delete
      mayCreate
      properties {
        ...PropertyOfType
      }
      associations {
        field
        input
        type
        inverse
        description
        isList
        isRequired
        to
        propertiesField
        properties {
          ...PropertyOfType
        }
      }
    }
  }
}
    ${PropertyOfTypeFragmentDoc}` as unknown as DocumentNode<EntityTypesQuery, EntityTypesQueryVariables>;
export const EntityRightsDocument = gql`
    query EntityRights($id: ID!) {
  declared {
    rights(id: $id) {
      update
      delete
      unreadable
      add
      remove
    }
  }
}
    ` as unknown as DocumentNode<EntityRightsQuery, EntityRightsQueryVariables>;
export const ChangeEntitiesDocument = gql`
    mutation ChangeEntities($input: BatchInput!) {
  batch(input: $input) {
    ids
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<ChangeEntitiesMutation, ChangeEntitiesMutationVariables>;