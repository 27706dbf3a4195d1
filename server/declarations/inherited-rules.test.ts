import { expect, test } from 'vitest';
import { clientParameter } from '#server/graph/query/id-parameters.ts';
import { variantsOf } from '#server/graph/rules/compiled-rules.ts';
import { nestedConditions } from '#server/graph/rules/logic.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { readDeclarations } from './read-declarations.ts';

/** The directives of `Comment` are in line 2. */
function read(ofComment: string, ofPost = '') {
  const text = `extend schema @strict
    type Comment @entity ${ofComment} {
      post: Post! @association(type: "on", inverse: "comments")
      quoted: [Post!]! @association(type: "quotes")
      parent: Comment @association(type: "answers")
    }
    type Person @entity(key: "name") @subject @access(read: ["everybody"], write: ["self"]) {
      name: String!
      blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
    }
    type Post @entity ${ofPost}
      @access(read: ["author"], write: ["author"])
      @access(read: ["everybody"], where: { isDraft: { eq: false } })
      @deny(read: ["author.blocked"]) {
      isDraft: Boolean @index
      author: Person! @association(type: "by", inverse: "wrote")
      best: Comment @association(type: "pins")
    }`;
  return readDeclarations({ text }).declarations;
}

test('an inherited rule becomes the rule that an author would copy', () => {
  const copied = `@access(read: ["post.author"], delete: ["post.author"])
    @access(read: ["everybody"], where: { post: { isDraft: { eq: false } } })
    @deny(read: ["post.author.blocked"], delete: ["post.author.blocked"])`;
  expect(read('@access(read: ["mayRead(post)"], delete: ["mayUpdate(post)"])').digest).toBe(read(copied).digest);
});

test.each([
  ['post.author', 'post: { author: { id: { isMe: true } } }'],
  ['post(isDraft: false).author', 'post: { isDraft: { eq: false }, author: { id: { isMe: true } } }'],
  ['quoted(isDraft: { eq: null }).author', 'quoted: { some: { isDraft: null, author: { id: { isMe: true } } } }'],
])('the path %s is short for a condition', (path, where) => {
  const partsOf = (directive: string) =>
    nestedConditions(rightsOf(read(directive)).ruleOf('Comment').grants?.[0]?.where ?? [])
      .map((each) => JSON.stringify({ ...each, where: 'where' in each && each.where.length }))
      .toSorted();
  expect(partsOf(`@access(read: ["${path}"])`)).toEqual(partsOf(`@access(read: ["everybody"], where: { ${where} })`));
});

test.each([
  ['@access(read: ["mayRead(post)"])', true],
  ['@access(read: ["mayRead(post)", "parent.post.author"])', true],
  ['@access(read: ["post.author"])', false],
  ['@access(read: ["mayRead(post)"]) @deny(read: ["post.author.blockedby"])', false],
  ['@access(read: ["mayRead(post)"], where: { post: { isDraft: { eq: true } } })', false],
])('with %s, reading a post is enough for its comments: %s', (directives, isEnough) => {
  expect(rightsOf(read(directives)).listOf('comments').isOwnerEnough).toBe(isEnough);
});

test('a compiled rule follows a step once, and has no denial that cannot concern the client', () => {
  const declarations = read('@access(read: ["mayRead(post)", "post.author.blockedby"])');
  const variants = variantsOf(declarations, rightsOf(declarations).ruleOf('Comment'));
  const client = { subject: clientParameter, callers: new Set<string>(), isPaired: () => true };
  const followed = (blockers: readonly [] | null) =>
    JSON.stringify(variants.variantFor(client, () => blockers).where).match(/(?<="association":")(on|blocks)\b/g);
  expect(followed([])).toEqual(['on']);
  expect(followed(null)).toEqual(['on', 'blocks', 'blocks']);
});

test.each([
  ['@access(read: ["mayRead(parent)"])', 'closes a cycle: read of Comment → read of Comment'],
  ['@access(write: ["mayDelete(self)"])', 'closes a cycle: delete of Comment → delete of Comment'],
  ['@access(read: ["mayWrite(post)"])', 'is none of mayRead(PATH)'],
  ['@access(read: ["mayRead(posts)"])', 'Comment has no association posts'],
  ['@access(read: ["post"])', 'write "mayRead(post)"'],
  ['@deny(read: ["mayRead(post)"])', 'can only grant'],
  ['@access(read: ["post(isDraft).author"])', 'Write them like (role: ADMIN)'],
  ['@access(read: ["post(isDraft: 7).author"])', 'has invalid conditions at post'],
  ['@access(read: ["post().author"])', 'it states no condition'],
  ['@access(read: ["post(isDraft: true.author"])', 'is not a path'],
  ['@deny(read: ["everybody"], where: { post: { id: { isMe: true } } })', 'isMe is at the id of a Post'],
  [`@access(read: ["mayRead(${'parent.'.repeat(10)}post)"])`, 'has 13 steps with those that it inherits'],
])('%s is refused with its line', (directive, message) => {
  expect(() => read(directive)).toThrow(/^schema:2: /);
  expect(() => read(directive)).toThrow(message);
});

test('a cycle through two types is refused where it closes', () => {
  expect(() => read('@access(read: ["mayRead(post)"])', '@access(read: ["mayRead(best)"])')).toThrow(
    'schema:11: mayRead(best) closes a cycle: read of Comment → read of Post → read of Comment',
  );
});
