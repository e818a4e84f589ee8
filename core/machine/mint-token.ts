import { randomBytes } from 'node:crypto';
import { formatToken, type TokenKind } from '../model/protocol/token';
import { sha256Hex } from './files/sha256';

/** Creates a token. Only `text` contains the secret. A client that re-registers can keep its old ID. */
export function mintToken(kind: TokenKind) {
  const id = randomBytes(8).toString('hex');
  const secret = randomBytes(32).toString('hex');
  return { id, digest: sha256Hex(secret), text: (tokenId = id): string => formatToken({ kind, id: tokenId, secret }) };
}
