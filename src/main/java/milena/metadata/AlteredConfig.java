package milena.metadata;

import milena.common.Outcome;
import org.apache.kafka.common.config.ConfigResource;

/** Reports the outcome of changing one resource's settings. */
public record AlteredConfig(ConfigResource resource, Outcome outcome) {}
