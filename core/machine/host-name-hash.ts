/** Lets a client tell a hub on its own machine from one that an SSH tunnel or a forwarded port makes look local. */

import os from 'node:os';
import { sha256Hex } from './files/sha256';

export const hashHostName = (): string => sha256Hex(`ctx host ${os.hostname()}`).slice(0, 16);
