export { getStaleNote } from '../text/parse';
