/* eslint-disable */
import type { TypedDocumentNode as DocumentNode } from '@graphql-typed-document-node/core';
import { gql } from 'urql';
/** Internal type. DO NOT USE DIRECTLY. */
type Exact<T extends { [key: string]: unknown }> = { [K in keyof T]: T[K] };
/** Internal type. DO NOT USE DIRECTLY. */
export type Incremental<T> = T | { [P in keyof T]?: P extends ' $fragmentName' | '__typename' ? T[P] : never };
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

/** Conditions on an id. */
export type IdFilter = {
  /** It is this id. `null`: there is none. */
  eq?: string | null | undefined;
  /** It is one of these ids, at most 100. */
  in?: Array<string> | null | undefined;
  /** Whether it is the id of the entity that the client acts as. For a client without one, no id is. */
  isMe?: boolean | null | undefined;
};

/** A like. */
export type LikeInput = {
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** Key-value properties of the like. */
  properties?: Record<string, unknown> | null | undefined;
  /** The status. */
  status: string;
  /** The user. */
  user: string;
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

/** The kinds of items in a timeline. */
export type TimelineKind =
  /** The user liked the status. */
  | 'LIKED'
  /** The user posted the status. */
  | 'POSTED';

/** A like to remove. */
export type UnlikeInput = {
  /** Choose a new key for each mutation and send the same key with its retries, to any node: the mutation then takes effect once. See `Mutation`. */
  idempotencyKey?: string | null | undefined;
  /** The status. */
  status: string;
  /** The user. */
  user: string;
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

export type ClusterStateSubscriptionVariables = Exact<{
  throttle: number;
}>;


export type ClusterStateSubscription = { cluster: { id: string, term: number, hasQuorum: boolean, commitIndex: string, leader: { id: string } | null, nodes: Array<{ id: string, publicUrl: string, role: Role, voter: boolean, term: number, votedFor: string | null, knownLeader: string | null, firstIndex: string, lastIndex: string, commitIndex: string, appliedIndex: string, plugged: boolean, repairing: boolean, reachable: boolean, uptimeSeconds: number, cache: { entries: number, hits: number, misses: number, hitRate: number } }>, links: Array<{ from: string, to: string, connected: boolean, roundTripMs: number | null, matchIndex: string | null }>, database: { kind: string, available: boolean, materializedIndex: string, behind: number }, commits: { mutationsPerSecond: number, p50Ms: number | null, p99Ms: number | null } } };

export type DeclaredQueryVariables = Exact<{ [key: string]: never; }>;


export type DeclaredQuery = { declared: { social: boolean, entityTypes: Array<{ type: string, associations: Array<{ type: string }> }> } };

export type PersonLineFragment = { id: string, handle: string, name: string, properties: Record<string, unknown> };

export type ConversationFragment = { id: string, isReply: boolean, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null };

export type StatusCardFragment = { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null };

export type OwnLikeFragment = { ownLike: { totalCount: number | null } | null };

export type ListedPersonFragment = { cursor: string, time: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null };

export type ListedStatusFragment = { cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null };

export type NextPageFragment = { hasNextPage: boolean, endCursor: string | null };

export type CommitNoteFragment = { index: string, term: number, leader: string, replayed: boolean };

export type LikeStatusMutationVariables = Exact<{
  input: LikeInput;
}>;


export type LikeStatusMutation = { likeStatus: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type UnlikeStatusMutationVariables = Exact<{
  input: UnlikeInput;
}>;


export type UnlikeStatusMutation = { unlikeStatus: { commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type PersonHeadFragment = { bio: string | null, createdAt: string, updatedAt: string, version: string, id: string, handle: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null } | null, statuses: { totalCount: number | null } | null, likes: { totalCount: number | null } | null };

export type PersonQueryVariables = Exact<{
  id: string;
}>;


export type PersonQuery = { user: { bio: string | null, createdAt: string, updatedAt: string, version: string, id: string, handle: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null } | null, statuses: { totalCount: number | null } | null, likes: { totalCount: number | null } | null } | null };

export type PersonByIdQueryVariables = Exact<{
  id: string;
}>;


export type PersonByIdQuery = { user: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null };

export type PersonByHandleQueryVariables = Exact<{
  handle: string;
}>;


export type PersonByHandleQuery = { user: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null };

export type PersonTimelineQueryVariables = Exact<{
  id: string;
  reader: UserFilter;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type PersonTimelineQuery = { user: { timeline: { countBefore?: number | null, edges: Array<{ cursor: string, node: { kind: TimelineKind, time: string, status: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null } }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type PersonLikesQueryVariables = Exact<{
  id: string;
  reader: UserFilter;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type PersonLikesQuery = { user: { likes: { countBefore?: number | null, edges: Array<{ cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type AvoidedPeopleQueryVariables = Exact<{
  me: string;
  type: string;
}>;


export type AvoidedPeopleQuery = { associations: { edges: Array<{ node:
        | { __typename: 'Status', id: string }
        | { __typename: 'User', id: string, handle: string, name: string, properties: Record<string, unknown> }
       | null }> } | null };

export type RecentStatusesQueryVariables = Exact<{
  reader: UserFilter;
  heard?: StatusFilter | null | undefined;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type RecentStatusesQuery = { statuses: { countBefore?: number | null, edges: Array<{ cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null };

export type PersonFeedQueryVariables = Exact<{
  id: string;
  reader: UserFilter;
  heard?: StatusFilter | null | undefined;
  first?: number | null | undefined;
  after?: string | null | undefined;
  last?: number | null | undefined;
  before?: string | null | undefined;
  countsNew?: boolean;
  throttle?: number;
}>;


export type PersonFeedQuery = { user: { feed: { countBefore?: number | null, edges: Array<{ cursor: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, isReply: boolean, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null, inReplyTo: { id: string, text: string, author: { id: string, name: string } | null } | null, replies: { totalCount: number | null } | null } | null, own: { ownLike: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type MostConnectedQueryVariables = Exact<{ [key: string]: never; }>;


export type MostConnectedQuery = { mostConnected: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null } | null } | null> };

export type SomePersonQueryVariables = Exact<{ [key: string]: never; }>;


export type SomePersonQuery = { randomUsers: Array<{ id: string }> };

export type SearchPeopleQueryVariables = Exact<{
  text: string;
  first: number;
}>;


export type SearchPeopleQuery = { search: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown> }> };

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
export const PersonHeadFragmentDoc = gql`
    fragment PersonHead on User {
  ...PersonLine
  bio
  createdAt
  updatedAt
  version
  friends {
    totalCount
  }
  statuses {
    totalCount
  }
  likes {
    totalCount
  }
}
    ` as unknown as DocumentNode<PersonHeadFragment, unknown>;
export const ClusterStateDocument = gql`
    subscription ClusterState($throttle: Int!) {
  cluster(throttle: $throttle) {
    id
    term
    hasQuorum
    commitIndex
    leader {
      id
    }
    nodes {
      id
      publicUrl
      role
      voter
      term
      votedFor
      knownLeader
      firstIndex
      lastIndex
      commitIndex
      appliedIndex
      plugged
      repairing
      reachable
      uptimeSeconds
      cache {
        entries
        hits
        misses
        hitRate
      }
    }
    links {
      from
      to
      connected
      roundTripMs
      matchIndex
    }
    database {
      kind
      available
      materializedIndex
      behind
    }
    commits {
      mutationsPerSecond
      p50Ms
      p99Ms
    }
  }
}
    ` as unknown as DocumentNode<ClusterStateSubscription, ClusterStateSubscriptionVariables>;
export const DeclaredDocument = gql`
    query Declared @live {
  declared {
    social
    entityTypes {
      type
      associations {
        type
      }
    }
  }
}
    ` as unknown as DocumentNode<DeclaredQuery, DeclaredQueryVariables>;
export const LikeStatusDocument = gql`
    mutation LikeStatus($input: LikeInput!) {
  likeStatus(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<LikeStatusMutation, LikeStatusMutationVariables>;
export const UnlikeStatusDocument = gql`
    mutation UnlikeStatus($input: UnlikeInput!) {
  unlikeStatus(input: $input) {
    commit {
      ...CommitNote
    }
  }
}
    ${CommitNoteFragmentDoc}` as unknown as DocumentNode<UnlikeStatusMutation, UnlikeStatusMutationVariables>;
export const PersonDocument = gql`
    query Person($id: ID!) @live {
  user(id: $id) {
    ...PersonHead
  }
}
    ${PersonHeadFragmentDoc}
${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonQuery, PersonQueryVariables>;
export const PersonByIdDocument = gql`
    query PersonById($id: ID!) @live {
  user(id: $id) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonByIdQuery, PersonByIdQueryVariables>;
export const PersonByHandleDocument = gql`
    query PersonByHandle($handle: String!) @live {
  user(handle: $handle) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonByHandleQuery, PersonByHandleQueryVariables>;
export const PersonTimelineDocument = gql`
    query PersonTimeline($id: ID!, $reader: UserFilter!, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  user(id: $id) {
    timeline(first: $first, after: $after, last: $last, before: $before) {
      countBefore(cursor: $before, max: 50) @include(if: $countsNew)
      edges {
        cursor
        node {
          kind
          time
          status {
            ...StatusCard
          }
          own: status {
            ...OwnLike
          }
        }
      }
      pageInfo {
        ...NextPage
      }
    }
  }
}
    ${StatusCardFragmentDoc}
${PersonLineFragmentDoc}
${ConversationFragmentDoc}
${OwnLikeFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonTimelineQuery, PersonTimelineQueryVariables>;
export const PersonLikesDocument = gql`
    query PersonLikes($id: ID!, $reader: UserFilter!, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  user(id: $id) {
    likes(first: $first, after: $after, last: $last, before: $before) {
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
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonLikesQuery, PersonLikesQueryVariables>;
export const AvoidedPeopleDocument = gql`
    query AvoidedPeople($me: ID!, $type: String!) @live {
  associations(from: $me, type: $type, first: 1000) {
    edges {
      node {
        __typename
        id
        ...PersonLine
      }
    }
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<AvoidedPeopleQuery, AvoidedPeopleQueryVariables>;
export const RecentStatusesDocument = gql`
    query RecentStatuses($reader: UserFilter!, $heard: StatusFilter, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  statuses(
    where: $heard
    first: $first
    after: $after
    last: $last
    before: $before
  ) {
    countBefore(cursor: $before, max: 50) @include(if: $countsNew)
    edges {
      ...ListedStatus
    }
    pageInfo {
      ...NextPage
    }
  }
}
    ${ListedStatusFragmentDoc}
${StatusCardFragmentDoc}
${PersonLineFragmentDoc}
${ConversationFragmentDoc}
${OwnLikeFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<RecentStatusesQuery, RecentStatusesQueryVariables>;
export const PersonFeedDocument = gql`
    query PersonFeed($id: ID!, $reader: UserFilter!, $heard: StatusFilter, $first: Int, $after: String, $last: Int, $before: String, $countsNew: Boolean! = false, $throttle: Int! = 2000) @live(throttle: $throttle) {
  user(id: $id) {
    feed(where: $heard, first: $first, after: $after, last: $last, before: $before) {
      countBefore(cursor: $before, max: 50) @include(if: $countsNew)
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
}
    ${StatusCardFragmentDoc}
${PersonLineFragmentDoc}
${ConversationFragmentDoc}
${OwnLikeFragmentDoc}
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonFeedQuery, PersonFeedQueryVariables>;
export const MostConnectedDocument = gql`
    query MostConnected @live(throttle: 3000) {
  mostConnected(first: 10) {
    ...PersonLine
    friends {
      totalCount
    }
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<MostConnectedQuery, MostConnectedQueryVariables>;
export const SomePersonDocument = gql`
    query SomePerson {
  randomUsers(count: 1) {
    id
  }
}
    ` as unknown as DocumentNode<SomePersonQuery, SomePersonQueryVariables>;
export const SearchPeopleDocument = gql`
    query SearchPeople($text: String!, $first: Int!) @live(throttle: 1000) {
  search(text: $text, first: $first) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<SearchPeopleQuery, SearchPeopleQueryVariables>;