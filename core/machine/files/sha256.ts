/**
 * Computes SHA-256 with Node's one-shot `hash` function, which is three times as fast as a Hash object for short
 * strings.
 */

import { hash } from 'node:crypto';
import type { Sha256 } from '../../model/protocol/log-line';

export const sha256: Sha256 = (form, data) => hash('sha256', data, form);

export const sha256Hex = (data: string | Uint8Array): string => sha256('hex', data);
