package milena.streams.engine;

import milena.common.ProducerIdAndEpoch;

/** Identifies the transaction of a sink, to which sources add their offsets. */
record OpenTransaction(String transactionalId, ProducerIdAndEpoch producer) {}
