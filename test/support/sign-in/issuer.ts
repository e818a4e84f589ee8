/** An OpenID issuer on loopback that signs whatever a test asks for. It simulates GitHub and GitLab. */

import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { SignJWT } from 'jose';

export type Claims = Record<string, unknown>;

const createKey = () => ({ kid: randomUUID(), ...generateKeyPairSync('ec', { namedCurve: 'P-256' }) });

export const nowInSeconds = (): number => Math.floor(Date.now() / 1_000);

export class TestIssuer {
  url = '';
  key = createKey();
  isDown = false;
  requestCount = 0;

  private readonly server = http.createServer(({ url }, response) => {
    this.requestCount++;
    const { kid, publicKey } = this.key;
    const bodies: Record<string, object> = {
      '/.well-known/openid-configuration': { issuer: this.url, jwks_uri: `${this.url}/keys` },
      '/keys': { keys: [{ ...publicKey.export({ format: 'jwk' }), kid }] },
    };
    const body = bodies[url ?? ''];
    const statusIfUp = body === undefined ? 404 : 200;
    const status = this.isDown ? 503 : statusIfUp;
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body ?? {}));
  });

  static async start(): Promise<TestIssuer> {
    const issuer = new TestIssuer();
    await once(issuer.server.listen(0, '127.0.0.1'), 'listening');
    issuer.url = `http://127.0.0.1:${(issuer.server.address() as AddressInfo).port}`;
    return issuer;
  }

  /** Replaces the signing key, and withdraws the old one. */
  rotateKey(): void {
    this.key = createKey();
  }

  /** Adds the claims that every fresh token has. A claim that is set to `undefined` is left out. */
  complete(claims: Claims): Claims {
    const now = nowInSeconds();
    return { iss: this.url, iat: now, exp: now + 300, jti: randomUUID(), ...claims };
  }

  sign(claims: Claims, header: Claims = {}): Promise<string> {
    const { kid, privateKey } = this.key;
    return new SignJWT(this.complete(claims)).setProtectedHeader({ alg: 'ES256', kid, ...header }).sign(privateKey);
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}
