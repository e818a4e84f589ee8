/** SHA-256 for core/protocol/log-line, for tests. */
import { createHash } from 'node:crypto';
import type { Sha256 } from '../../core/protocol/log-line';

export const sha256: Sha256 = (form, data) => createHash('sha256').update(data).digest(form);
