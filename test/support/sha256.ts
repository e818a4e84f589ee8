/** The SHA-256 implementation that tests pass to core/model/protocol/log-line. */

import { createHash } from 'node:crypto';
import type { Sha256 } from '../../core/model/protocol/log-line';

export const sha256: Sha256 = (form, data) => createHash('sha256').update(data).digest(form);
