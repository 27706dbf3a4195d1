// Goal: the product also does what the model does within its real bounds, where most deletions take one commit. Method: see README.md.
import { testSeeds } from './seeds.ts';

testSeeds({ seeds: [4], haveEveryKind: false });
