/** Chooses the origin of a sign-in link, and predicts whether browsers will trust the certificate there. */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import tls from 'node:tls';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
import type { PublicAddress } from '../../core/model/protocol/public-address';
import { CERTIFICATE_AUTHORITY } from '../../core/model/protocol/token';
import { findCertifiedAddress, isLoopbackOnly } from './advertised-addresses';

interface LinkOrigin {
  readonly origin: string;
  readonly warning?: string | undefined;
}

const UNTRUSTED = "browsers won't trust this hub's certificate";

function findCertificateWarning(pem: string, host: string): string | undefined {
  const leaf = new X509Certificate(pem);
  if ((isIP(host) === 0 ? leaf.checkHost(host) : leaf.checkIP(host)) === undefined)
    return `${UNTRUSTED}, because it doesn't cover ${host}. Pass a name that it covers with --address.`;
  if (Date.parse(leaf.validTo) < Date.now()) return `${UNTRUSTED}, because it has expired. Renew it.`;
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  const chain = blocks.map((block) => new X509Certificate(block));
  const roots = tls.rootCertificates.map((root) => new X509Certificate(root));
  if (chain.some((certificate) => roots.some((root) => certificate.checkIssued(root)))) return undefined;
  return `${UNTRUSTED} unless they already trust its issuer, because its chain doesn't lead to a public certificate authority.`;
}

const toOrigin = (address: string): string => `https://${address.replace(/:443$/, '')}`;

/** @param pem the operator's certificate chain */
export function findLinkOrigin({ addresses, trust }: PublicAddress, pem: string | undefined): LinkOrigin {
  const [firstAddress = ''] = addresses;
  if (trust === CERTIFICATE_AUTHORITY) return { origin: toOrigin(firstAddress) };
  if (pem !== undefined) {
    const address = findCertifiedAddress(addresses, pem);
    return { origin: toOrigin(address), warning: findCertificateWarning(pem, parseHubAddress(address).host) };
  }
  if (isLoopbackOnly(addresses)) return { origin: `http://localhost:${parseHubAddress(firstAddress).port}` };
  return {
    origin: toOrigin(firstAddress),
    warning: `${UNTRUSTED}, because it is self-signed. Start the hub with --tls-cert and --tls-key, or behind a proxy, and create a new link.`,
  };
}
