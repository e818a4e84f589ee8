import { PATH_HASH_LENGTH } from '../../model/protocol/guide-search';
import { sha256Hex } from './sha256';

/** Stands for a checkout's guide in a request, so that the hub doesn't learn the names of pages that it lacks. */
export const hashGuidePath = (path: string): string => sha256Hex(path).slice(0, PATH_HASH_LENGTH);
