// Makes the bounds of the product small (`server/graph/bound.ts`). A test file imports this first, since they are constants.
process.env['INSTAFACE_TEST_SMALL_BOUNDS'] = '1';
