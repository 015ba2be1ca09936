// A program that makes the stand-in images of `npm run test:live`. Otherwise the first test to need one makes it.
import { composeImages } from './compose-images.js';

await composeImages();
