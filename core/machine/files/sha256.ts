/** SHA-256 on Node, with one call per hash. For short texts this takes a third of the time of a hash object. */
import { hash } from 'node:crypto';
import type { Sha256 } from '../../protocol/log-line';

export const sha256: Sha256 = (form, data) => hash('sha256', data, form);

export const sha256Hex = (data: string | Uint8Array): string => sha256('hex', data);
