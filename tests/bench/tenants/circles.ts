// Conditions on a person that lead to the client.

export const isMe = { id: { isMe: true } };
export const isMyFriend = { friends: { some: isMe } };

/** These hold for few people, whoever asks. */
export const smallCircles = { 'my friends': isMyFriend, 'those whom I follow': { followers: { some: isMe } } };

/** Each leads through one list. The celebrity's followers are far too many to read them all. */
export const circles = { ...smallCircles, 'my followers': { follows: { some: isMe } } };

/** These lead through up to two lists, which is the most that a `where` can. */
export const wideCircles = {
  ...circles,
  'friends of my friends': { friends: { some: isMyFriend } },
  'those whom my friends follow': { followers: { some: isMyFriend } },
  'not my friends': { friends: { none: isMe } },
};
