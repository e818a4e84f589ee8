/** SHA-256 using Node's one-shot `hash`, which is three times as fast as a Hash object for short texts. */
import { hash } from 'node:crypto';
import type { Sha256 } from '../../protocol/log-line';

export const sha256: Sha256 = (form, data) => hash('sha256', data, form);

export const sha256Hex = (data: string | Uint8Array): string => sha256('hex', data);
