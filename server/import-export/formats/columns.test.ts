import { expect, test } from 'vitest';
import { columnsNamedBy } from './columns.ts';

test.each([
  ['user_id,friend_id', 'from to'],
  ['user1_id,user2_id,since', 'from to time'],
  ['person_a,person_b', 'from to'],
  ['id,from_user,to_user,created_at', '- from to time'],
  ['Follower Name,Following', 'from to'],
  ['sender_id,message,receiver_id', 'from - to'],
  ['id,name,source_name', 'none'],
  ['id,name,friends', 'id - -'],
  ['email,name', 'id -'],
  ['Full Name,UUID', '- id'],
  ['email,phone', 'none'],
])('the columns of %s are recognised', (titles, roles) => {
  const named = columnsNamedBy(titles.split(','), {});
  expect(named === null ? 'none' : named.roles.map((role) => role ?? '-').join(' ')).toBe(roles);
});
