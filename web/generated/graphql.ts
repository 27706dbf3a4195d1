/* eslint-disable */
import type { TypedDocumentNode as DocumentNode } from '@graphql-typed-document-node/core';
import { gql } from 'urql';
/** Internal type. DO NOT USE DIRECTLY. */
type Exact<T extends { [key: string]: unknown }> = { [K in keyof T]: T[K] };
/** Internal type. DO NOT USE DIRECTLY. */
export type Incremental<T> = T | { [P in keyof T]?: P extends ' $fragmentName' | '__typename' ? T[P] : never };
/** The kinds of changes. */
export type ChangeKind =
  /** Created or added. */
  | 'ADDED'
  /** Its properties or its time changed. */
  | 'CHANGED'
  /** Deleted or removed. */
  | 'REMOVED';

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

export type PersonLiveQueryVariables = Exact<{
  id: string;
}>;


export type PersonLiveQuery = { user: { bio: string | null, createdAt: string, updatedAt: string, version: string, id: string, handle: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null } | null, statuses: { totalCount: number | null } | null, likes: { totalCount: number | null } | null } | null };

export type MostConnectedLiveQueryVariables = Exact<{
  first: number;
}>;


export type MostConnectedLiveQuery = { mostConnected: Array<{ id: string, handle: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null } | null } | null> };

export type EdgeChangesSubscriptionVariables = Exact<{
  from: Array<string> | string;
  types?: Array<string> | string | null | undefined;
  fromCommit?: string | null | undefined;
}>;


export type EdgeChangesSubscription = { associationsChanged: { from: string, type: string, to: string, kind: ChangeKind, commit: { index: string } } };

export type StatusPostedSubscriptionVariables = Exact<{
  fromCommit?: string | null | undefined;
}>;


export type StatusPostedSubscription = { statusPosted: { entityId: string, commit: { index: string } } };

export type ClusterStateSubscriptionVariables = Exact<{ [key: string]: never; }>;


export type ClusterStateSubscription = { cluster: { id: string, term: number, hasQuorum: boolean, commitIndex: string, leader: { id: string } | null, nodes: Array<{ id: string, publicUrl: string, role: Role, voter: boolean, term: number, votedFor: string | null, knownLeader: string | null, firstIndex: string, lastIndex: string, commitIndex: string, appliedIndex: string, plugged: boolean, repairing: boolean, reachable: boolean, uptimeSeconds: number, cache: { entries: number, hits: number, misses: number, hitRate: number } }>, links: Array<{ from: string, to: string, connected: boolean, roundTripMs: number | null, matchIndex: string | null }>, database: { kind: string, available: boolean, materializedIndex: string, behind: number }, commits: { mutationsPerSecond: number, p50Ms: number | null, p99Ms: number | null } } };

export type DeclaredQueryVariables = Exact<{ [key: string]: never; }>;


export type DeclaredQuery = { declared: { social: boolean, entityTypes: Array<{ type: string, associations: Array<{ type: string }> }> } };

export type PersonLineFragment = { id: string, handle: string, name: string, properties: Record<string, unknown> };

export type StatusCardFragment = { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null };

export type ListedPersonFragment = { cursor: string, time: string, node: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null };

export type ListedStatusFragment = { cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null } | null };

export type NextPageFragment = { hasNextPage: boolean, endCursor: string | null };

export type CommitNoteFragment = { index: string, term: number, leader: string, replayed: boolean };

export type OwnEdgesQueryVariables = Exact<{
  me: string;
  type: string;
  to: Array<string> | string;
  first: number;
}>;


export type OwnEdgesQuery = { associations: { edges: Array<{ node: { id: string } | null }> } | null };

export type LikeCountsFragment = { status: { id: string, likedBy: { totalCount: number | null } | null } | null, user: { id: string, likes: { totalCount: number | null } | null } | null, commit: { index: string, term: number, leader: string, replayed: boolean } };

export type LikeStatusMutationVariables = Exact<{
  input: LikeInput;
}>;


export type LikeStatusMutation = { likeStatus: { status: { id: string, likedBy: { totalCount: number | null } | null } | null, user: { id: string, likes: { totalCount: number | null } | null } | null, commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

export type UnlikeStatusMutationVariables = Exact<{
  input: UnlikeInput;
}>;


export type UnlikeStatusMutation = { unlikeStatus: { status: { id: string, likedBy: { totalCount: number | null } | null } | null, user: { id: string, likes: { totalCount: number | null } | null } | null, commit: { index: string, term: number, leader: string, replayed: boolean } } | null };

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
  first: number;
  after?: string | null | undefined;
}>;


export type PersonTimelineQuery = { user: { id: string, timeline: { edges: Array<{ cursor: string, node: { kind: TimelineKind, time: string, status: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null } | null } }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type PersonLikesQueryVariables = Exact<{
  id: string;
  first: number;
  after?: string | null | undefined;
}>;


export type PersonLikesQuery = { user: { id: string, likes: { edges: Array<{ cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type AvoidedPeopleQueryVariables = Exact<{
  me: string;
  type: string;
}>;


export type AvoidedPeopleQuery = { associations: { edges: Array<{ node:
        | { __typename: 'Status', id: string }
        | { __typename: 'User', id: string, handle: string, name: string, properties: Record<string, unknown> }
       | null }> } | null };

export type RecentStatusesQueryVariables = Exact<{
  first: number;
  after?: string | null | undefined;
}>;


export type RecentStatusesQuery = { statuses: { edges: Array<{ cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null };

export type PersonFeedQueryVariables = Exact<{
  id: string;
  first: number;
  after?: string | null | undefined;
}>;


export type PersonFeedQuery = { user: { id: string, feed: { edges: Array<{ cursor: string, time: string, node: { id: string, text: string, properties: Record<string, unknown>, createdAt: string, updatedAt: string, author: { id: string, handle: string, name: string, properties: Record<string, unknown> } | null, likedBy: { totalCount: number | null } | null } | null }>, pageInfo: { hasNextPage: boolean, endCursor: string | null } } | null } | null };

export type FeedLiveQueryVariables = Exact<{
  id: string;
}>;


export type FeedLiveQuery = { user: { id: string, feed: { edges: Array<{ node: { id: string, createdAt: string, updatedAt: string, version: string } | null }> } | null } | null };

export type PersonWithFriendsFragment = { id: string, handle: string, name: string, properties: Record<string, unknown>, friends: { totalCount: number | null } | null };

export type MostConnectedQueryVariables = Exact<{
  first: number;
}>;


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
  likedBy(first: 1) {
    totalCount
  }
}
    ` as unknown as DocumentNode<StatusCardFragment, unknown>;
export const ListedStatusFragmentDoc = gql`
    fragment ListedStatus on StatusEdge {
  cursor
  time
  node {
    ...StatusCard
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
export const LikeCountsFragmentDoc = gql`
    fragment LikeCounts on LikePayload {
  status {
    id
    likedBy(first: 1) {
      totalCount
    }
  }
  user {
    id
    likes(first: 1) {
      totalCount
    }
  }
  commit {
    ...CommitNote
  }
}
    ` as unknown as DocumentNode<LikeCountsFragment, unknown>;
export const PersonHeadFragmentDoc = gql`
    fragment PersonHead on User {
  ...PersonLine
  bio
  createdAt
  updatedAt
  version
  friends(first: 1) {
    totalCount
  }
  statuses(first: 1) {
    totalCount
  }
  likes(first: 1) {
    totalCount
  }
}
    ` as unknown as DocumentNode<PersonHeadFragment, unknown>;
export const PersonWithFriendsFragmentDoc = gql`
    fragment PersonWithFriends on User {
  ...PersonLine
  friends(first: 1) {
    totalCount
  }
}
    ` as unknown as DocumentNode<PersonWithFriendsFragment, unknown>;
export const PersonLiveDocument = gql`
    query PersonLive($id: ID!) @live {
  user(id: $id) {
    ...PersonHead
  }
}
    ${PersonHeadFragmentDoc}
${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonLiveQuery, PersonLiveQueryVariables>;
export const MostConnectedLiveDocument = gql`
    query MostConnectedLive($first: Int!) @live(throttle: 1000) {
  mostConnected(first: $first) {
    ...PersonWithFriends
  }
}
    ${PersonWithFriendsFragmentDoc}
${PersonLineFragmentDoc}` as unknown as DocumentNode<MostConnectedLiveQuery, MostConnectedLiveQueryVariables>;
export const EdgeChangesDocument = gql`
    subscription EdgeChanges($from: [ID!]!, $types: [String!], $fromCommit: LogIndex) {
  associationsChanged(from: $from, types: $types, fromCommit: $fromCommit) {
    from
    type
    to
    kind
    commit {
      index
    }
  }
}
    ` as unknown as DocumentNode<EdgeChangesSubscription, EdgeChangesSubscriptionVariables>;
export const StatusPostedDocument = gql`
    subscription StatusPosted($fromCommit: LogIndex) {
  statusPosted(fromCommit: $fromCommit) {
    entityId
    commit {
      index
    }
  }
}
    ` as unknown as DocumentNode<StatusPostedSubscription, StatusPostedSubscriptionVariables>;
export const ClusterStateDocument = gql`
    subscription ClusterState {
  cluster {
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
    query Declared {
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
export const OwnEdgesDocument = gql`
    query OwnEdges($me: ID!, $type: String!, $to: [ID!]!, $first: Int!) {
  associations(from: $me, type: $type, to: $to, first: $first) {
    edges {
      node {
        id
      }
    }
  }
}
    ` as unknown as DocumentNode<OwnEdgesQuery, OwnEdgesQueryVariables>;
export const LikeStatusDocument = gql`
    mutation LikeStatus($input: LikeInput!) {
  likeStatus(input: $input) {
    ...LikeCounts
  }
}
    ${LikeCountsFragmentDoc}
${CommitNoteFragmentDoc}` as unknown as DocumentNode<LikeStatusMutation, LikeStatusMutationVariables>;
export const UnlikeStatusDocument = gql`
    mutation UnlikeStatus($input: UnlikeInput!) {
  unlikeStatus(input: $input) {
    ...LikeCounts
  }
}
    ${LikeCountsFragmentDoc}
${CommitNoteFragmentDoc}` as unknown as DocumentNode<UnlikeStatusMutation, UnlikeStatusMutationVariables>;
export const PersonDocument = gql`
    query Person($id: ID!) {
  user(id: $id) {
    ...PersonHead
  }
}
    ${PersonHeadFragmentDoc}
${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonQuery, PersonQueryVariables>;
export const PersonByIdDocument = gql`
    query PersonById($id: ID!) {
  user(id: $id) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonByIdQuery, PersonByIdQueryVariables>;
export const PersonByHandleDocument = gql`
    query PersonByHandle($handle: String!) {
  user(handle: $handle) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<PersonByHandleQuery, PersonByHandleQueryVariables>;
export const PersonTimelineDocument = gql`
    query PersonTimeline($id: ID!, $first: Int!, $after: String) {
  user(id: $id) {
    id
    timeline(first: $first, after: $after) {
      edges {
        cursor
        node {
          kind
          time
          status {
            ...StatusCard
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
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonTimelineQuery, PersonTimelineQueryVariables>;
export const PersonLikesDocument = gql`
    query PersonLikes($id: ID!, $first: Int!, $after: String) {
  user(id: $id) {
    id
    likes(first: $first, after: $after) {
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
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonLikesQuery, PersonLikesQueryVariables>;
export const AvoidedPeopleDocument = gql`
    query AvoidedPeople($me: ID!, $type: String!) {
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
    query RecentStatuses($first: Int!, $after: String) {
  statuses(first: $first, after: $after) {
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
${NextPageFragmentDoc}` as unknown as DocumentNode<RecentStatusesQuery, RecentStatusesQueryVariables>;
export const PersonFeedDocument = gql`
    query PersonFeed($id: ID!, $first: Int!, $after: String) {
  user(id: $id) {
    id
    feed(first: $first, after: $after) {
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
${NextPageFragmentDoc}` as unknown as DocumentNode<PersonFeedQuery, PersonFeedQueryVariables>;
export const FeedLiveDocument = gql`
    query FeedLive($id: ID!) @live(throttle: 500) {
  user(id: $id) {
    id
    feed(first: 10) {
      edges {
        node {
          id
          createdAt
          updatedAt
          version
        }
      }
    }
  }
}
    ` as unknown as DocumentNode<FeedLiveQuery, FeedLiveQueryVariables>;
export const MostConnectedDocument = gql`
    query MostConnected($first: Int!) {
  mostConnected(first: $first) {
    ...PersonWithFriends
  }
}
    ${PersonWithFriendsFragmentDoc}
${PersonLineFragmentDoc}` as unknown as DocumentNode<MostConnectedQuery, MostConnectedQueryVariables>;
export const SomePersonDocument = gql`
    query SomePerson {
  randomUsers(count: 1) {
    id
  }
}
    ` as unknown as DocumentNode<SomePersonQuery, SomePersonQueryVariables>;
export const SearchPeopleDocument = gql`
    query SearchPeople($text: String!, $first: Int!) {
  search(text: $text, first: $first) {
    ...PersonLine
  }
}
    ${PersonLineFragmentDoc}` as unknown as DocumentNode<SearchPeopleQuery, SearchPeopleQueryVariables>;