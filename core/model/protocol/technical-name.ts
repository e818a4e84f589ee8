/**
 * Recognizes names made of technical terms and version numbers, such as `node20-alpine3-arm64v8`. They switch between
 * letters and digits as often as a random token does, and they have the same shape as a passphrase such as
 * `maple20-otter3-cabin64`. Only the vocabulary tells them apart, so text counts as a name if it has several known terms
 * and too little else to be a secret.
 */

const MAX_NAME_LENGTH = 256;
const SEPARATORS = /[-_./*+@!?]+/;

// The limits were chosen by testing with generated tokens and passphrases, with and without a technical prefix.
/** A name's known terms must add up to this score. */
const MIN_SCORE = 5;
const JARGON_SCORE = 2;
/** The score of a term that a secret may contain by chance: an ordinary word, or short jargon such as `py`. */
const WEAK_SCORE = 1;
const MAX_VERSION_DIGITS = 4;
/** The limit for everything else, in bits of entropy. It allows one unknown word, or five random characters. */
const MAX_BITS = 24;
/** A secret may follow a technical prefix, so there is a lower limit for all of the text after the last jargon. */
const MAX_TAIL_BITS = 20;

const DIGIT_BITS = 3;
const LETTER_BITS = 5;
const WEAK_TERM_BITS = 4;
/** The entropy of a word from a Diceware list. */
const WORD_BITS = 13;

/** Jargon with digits in it, such as `x86`, `k8s` and `py311`. */
const MIXED_JARGON =
  /^(?:x64|x86|i[36]86|s390x|ppc64le|arm(?:32|64)(?:v\d)?|k[38]s\d{0,3}|i18n|l10n|a11y|e2e|[hx]26[45]|bf16|fp16|fp32|(?:py|cp)3\d{1,2}|cu1\d\d|pg1\d)$/i;
/** A version, a date or a resolution: `v2`, `20260131`, `1080p`. */
const REGULAR_NUMBER = /^(?:v\d{1,2}|v?20\d\d(?:[01]\d[0-3]\d)?|(?:480|720|1080|2160)p\d{0,2}|\d{3,4}x\d{3,4})$/i;
/** A number with a unit: `70b`, `16gb`, `2xlarge`. */
const QUANTITY = /^(\d{1,3})(?:[bkm]|[kmgt]i?b|xl|xlarge|bit)$/i;
/** A word in one case or capitalized, with an optional number. */
const WORD = /^([A-Za-z][a-z]{2,8}|[A-Z]{3,9})\d*$/;

/** What one piece of the text says about the whole. */
interface Evidence {
  readonly score?: number;
  readonly bits?: number;
}

const sum = (evidence: readonly Evidence[], key: keyof Evidence): number =>
  evidence.reduce((total, item) => total + (item[key] ?? 0), 0);

export const isPronounceable = (word: string): boolean => /[aeiouy]/i.test(word) && !/[^aeiouy]{4}/i.test(word);

/** @param words lowercase words, separated by whitespace */
const toSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/));

/** Terms that passphrase word lists rarely contain. Add a product's name here only if it isn't an ordinary word. */
const JARGON = toSet(`
  aac aarch abi activemq aes airbyte aks al alertmanager almalinux amazonlinux amd ami amzn ansible apac api archlinux
  argocd armel armhf armv asan aspnet aspnetcore autoconf automake av avx awq aws az bazel bf binutils bioc
  bioconductor bitnami blas bs buildkit buildroot buildx busybox cbc cdn centos centosstream ceph cfg chacha ci cli
  clickhouse clojure cloudflare cmake cni cockroachdb codebuild codellama conda containerd coredns coreos corretto
  couchbase couchdb cp cpp cpu cpython csharp ctx cu cublas cuda cudnn cufft cxx cy cygwin cython dask databricks
  dataproc db ddr debian deepseek deno dev devel devtoolset distroless django dockerfile dotnet dr drupal duckdb
  dynamodb eabi ec ecdh ecdhe ecdsa ecr ecs ef efficientnet eks el elasticsearch emea emr env ep epyc erlang es eslint
  etcd eu euc euw expressjs fargate fastapi fastlane fc ff ffmpeg fips fortran fp fpga fpm freebsd freertos gcc gce
  gcm gcp gdal gemma geos gfortran gfx ggml gguf ghc ghidra gitea github gitlab gke glassfish glib glibc gnueabi
  gnueabihf golang gpt gptq gpu graalvm gradle grafana grpc gstreamer gtk gtx gunicorn gz hadoop hana haproxy hbase
  hdd hdf hdr hevc hf highcpu highmem hmac http httpd https hudi huggingface ia iam idf ieee iis imagenet influxdb int
  ios ip ipad ipados iphone ipv iso istio jax jboss jdk jetpack jetson jre jruby js json junit jupyter jvm kde keras
  keycloak kibana kotlin kube kubeadm kubectl kubeflow kubernetes kustomize kvm langchain lapack laravel lb ldap libc
  libcxx libreoffice libssl libtorch lightgbm linux llm llvm logstash lr lts ltsc lua macos macosx magento mambaforge
  manylinux mariadb matlab matplotlib md memcached mi micromamba mingw miniconda miniforge minio mips mixtral mkl
  mlflow mobilenet mongodb mp mpi mpich mqtt msbuild mssql msvc msys musl musllinux mvn mxnet mysql nanoserver nats
  nccl ndk neo nestjs netbsd netcdf netcore netcoreapp netfx netstandard nextcloud nextjs nfs nginx ngx nixos nodejs
  np npm nrf nuget numpy nuxt nvcc nvenc nvidia nvme oauth ocaml oidc ompi oneapi onnx onnxruntime openapi openblas
  openbsd opencl opencv opengl openj openjdk openldap openmp openmpi openresty opensearch openshift openssl openstack
  opensuse opentofu openvino openvpn openwrt oraclelinux osx otp pcie pd percona perl pg pgbouncer pgsql pgvector php
  phpunit pinia pkcs pnpm podman postgis postgres postgresql powershell ppc preprod protobuf protoc psql pt pulumi py
  pydantic pyenv pypy pyqt pyside pyspark pytest pytorch qa qemu qt quarkus qwen rabbitmq raspbian raspios rc rds
  redis resnet rfc rhel riscv rke rockylinux rocm ros rpi rsa rspec rstudio rtx rubocop rustc rv saml scala scikit
  scipy sd sdk sdxl servercore sha sidekiq simd sk sklearn sles slurm sm solr sonarqube sp springboot sql sqlalchemy
  sqlite sqlserver ssd sse ssh ssl stg stm suse svc symfony systemd tailwindcss tcp temurin tensorflow tensorrt
  terraform tf tflite timescaledb tls tlsv torchaudio torchvision tpu traefik trino trt ts tsan tvos typescript uat
  ubi ubsan ubuntu ucrt ucx udp usb usw utf uvicorn uwsgi valkey vc vcpkg vcpu vgg virtualbox vit vite vitest vl vllm
  vm vmware vp vpc vs vscode vsphere vue vulkan wasi wasm watchos webkit weblogic webpack wildfly wireguard wordpress
  wp wroom wsl xcode xeon xfce xformers xgboost xla xml xtrabackup yocto yolo yolov yuv zfs zk zlib zookeeper zstd
`);

/** Ordinary words that are common in names, and that a passphrase could contain too. */
const COMMON_NAME_WORDS = toSet(`
  agent airflow alpha alpine anaconda android angular ant apache app arm arrow aurora azure backend base batch bert
  beta bionic bookworm boost boot build builder bullseye bun buster cabal cache calico canary cassandra celery central
  chat chrome chromium cilium clang cloud cluster coco composer conan consul core cortex cypress dart data deb debug
  delta desktop diffusion docker east edge elastic electron elixir ember engine envoy epoch esp express falcon fedora
  final firefox fix flask flink flutter focal frontend full fusion gateway gatsby gnome gnu go groovy haskell helm
  hibernate hive humble iceberg image instruct intel jackson jammy java jenkins jest jetty julia jupiter kafka kernel
  lambda large latest lite llama lora main mamba maven medium mesa meson micro mini mistral model mongo mono monterey
  nano net nexus nightly ninja noble node noetic nomad north office oracle packer pandas patch phi phoenix pip pixel
  playwright poetry pool postfix presto prisma pro prod proto proxy puma puppet python quant rails rancher ray react
  release rev roberta rocky ruby run runner runtime rust safari scylla seed selenium sequoia server service seurat
  slim small sonoma south spark spring stable stack stage staging standard stream svelte swift tailwind test tiny
  tomcat torch transformers triton trixie turbo unity us use vagrant varnish vault ventura web west whisper win
  windows worker xenial yarn zephyr zone
`);

export const isTechnicalTerm = (word: string): boolean => JARGON.has(word.toLowerCase());

/**
 * Examines the text between two separators. Each known term adds to the score, and anything else adds bits of entropy.
 */
function examinePart(part: string, index: number): readonly Evidence[] {
  if (MIXED_JARGON.test(part)) return [{ score: JARGON_SCORE }];
  if (REGULAR_NUMBER.test(part)) return [{ bits: DIGIT_BITS }];
  const quantity = QUANTITY.exec(part)?.[1];
  if (quantity !== undefined) return [{ bits: quantity.length * DIGIT_BITS }];
  const isWord = isPronounceable(WORD.exec(part)?.[1] ?? '');
  return Array.from(part.toLowerCase().matchAll(/(?=.)([a-z]*)(\d*)/g), ([, letters = '', digits = '']) => {
    if (digits.length <= MAX_VERSION_DIGITS && (JARGON.has(letters) || COMMON_NAME_WORDS.has(letters))) {
      // Three letters need a version to count in full, because random text and prefixes such as `aws_` contain them.
      const isStrongTerm = JARGON.has(letters) && letters.length >= (digits === '' ? 4 : 3);
      return { score: isStrongTerm ? JARGON_SCORE : WEAK_SCORE };
    }
    // The first word is often the name of a team or a project.
    const wordBits = index === 0 ? 0 : WORD_BITS;
    return { bits: (isWord ? wordBits : letters.length * LETTER_BITS) + digits.length * DIGIT_BITS };
  });
}

/** Whether a text has enough known terms, and too little entropy in the rest, to be a secret. */
export function isTechnicalName(text: string): boolean {
  if (text.length > MAX_NAME_LENGTH) return false;
  const parts = text.split(SEPARATORS).filter((part) => part !== '');
  if (!parts.every((part) => /^[a-z\d]+$/i.test(part))) return false;
  const evidence = parts.flatMap(examinePart);
  const tail = evidence.slice(evidence.findLastIndex(({ score }) => score === JARGON_SCORE) + 1);
  const tailBits = sum(tail, 'bits') + sum(tail, 'score') * WEAK_TERM_BITS;
  return sum(evidence, 'score') >= MIN_SCORE && sum(evidence, 'bits') <= MAX_BITS && tailBits <= MAX_TAIL_BITS;
}
